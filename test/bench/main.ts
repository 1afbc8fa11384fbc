// npm run bench -- [PART…] [--quick] [--rounds N] [--events N] [--ledgers DIRECTORY] [--release DIRECTORY]
//   [--profile DIRECTORY] [--json FILE]
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { cpus, release, tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { createBench } from './bench.js'
import type { Measurement } from './measurement.js'
import { optInBenchmarks, benchmarks } from './scenarios/index.js'
import { formatRow, formatTable } from './table.js'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    /** Uses small ledgers and short rounds. This checks that the benchmarks run, but the results are not meaningful. */
    quick: { type: 'boolean', default: false },
    rounds: { type: 'string' },
    /** The number of events in the largest ledger. Defaults to 1,000,000. */
    events: { type: 'string' },
    /** A directory in which to keep the large ledgers for the next run. By default, they are deleted. */
    ledgers: { type: 'string' },
    /** A directory for CPU profiles of the service, one per thread. Profiling slows the service down. */
    profile: { type: 'string' },
    /** A built checkout of an earlier release, which `many-rooms` uses as its baseline. */
    release: { type: 'string' },
    json: { type: 'string' },
  },
})
const unknownNames = positionals.filter((name) => !(name in benchmarks))
if (unknownNames.length > 0) {
  console.error(`Unknown benchmark: ${unknownNames.join(', ')}. Choose from: ${Object.keys(benchmarks).join(', ')}.`)
  process.exit(64)
}
const names = positionals.length > 0 ? positionals : Object.keys(benchmarks).filter((name) => !optInBenchmarks.includes(name))

const directory = await mkdtemp(join(tmpdir(), 'room-ledger-bench-'))
const measurements: Measurement[] = []
let cleanup = new AsyncDisposableStack()

/** Stops the running benchmark and prints the results so far. */
const shutDown = async (exitCode: number): Promise<never> => {
  // The current measurement fails because its processes are stopped.
  process.on('uncaughtException', () => undefined)
  await cleanup.disposeAsync()
  await rm(directory, { recursive: true, force: true })
  const machine = `${cpus().length} × ${cpus()[0]?.model.trim()}, Linux ${release()}, Node ${process.version}`
  const finishedAt = new Date().toISOString()
  if (options.json) {
    await writeFile(options.json, JSON.stringify({ at: finishedAt, machine, figures: measurements }, undefined, 2))
  }
  console.log(`${formatTable(measurements)}\n\n${finishedAt.slice(0, 10)}, ${machine}`)
  process.exit(exitCode)
}
let shutdownPromise: Promise<never> | undefined
const finish = (exitCode: number): Promise<never> => (shutdownPromise ??= shutDown(exitCode))
// Some shells send the signal twice. The second one must not interrupt the cleanup.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => void finish(130))
}

const { quick: isQuick, rounds = isQuick ? 3 : 5, ledgers = directory, profile, events = isQuick ? 20_000 : 1_000_000 } = options
const createContext = createBench({
  directory,
  ledgers: resolve(ledgers),
  isQuick,
  rounds: Number(rounds),
  events: Number(events),
  release: options.release && resolve(options.release),
  profile,
})
try {
  for (const name of names) {
    console.error(`${new Date().toLocaleTimeString('en-GB')} ${name}`)
    cleanup = new AsyncDisposableStack()
    for await (const measurement of await benchmarks[name]!(createContext(cleanup))) {
      measurements.push(measurement)
      console.error(`  ${formatRow(measurement).filter(Boolean).join(' | ')}`)
    }
    await cleanup.disposeAsync()
  }
  await finish(0)
} catch (error) {
  console.error(error)
  await finish(1)
}
