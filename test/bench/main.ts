// npm run bench -- [PART…] [--quick] [--rounds N] [--events N] [--ledgers FOLDER] [--profile FOLDER] [--json FILE]
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { cpus, release, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { createBench } from './bench.js'
import type { Measurement } from './measurement.js'
import { optInBenchmarks, benchmarks } from './parts/index.js'
import { formatTable } from './table.js'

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
    json: { type: 'string' },
  },
})
const unknown = positionals.filter((name) => !(name in benchmarks))
if (unknown.length > 0) {
  console.error(`Unknown benchmark: ${unknown.join(', ')}. Choose from: ${Object.keys(benchmarks).join(', ')}.`)
  process.exit(64)
}
const names = positionals.length > 0 ? positionals : Object.keys(benchmarks).filter((name) => !optInBenchmarks.includes(name))

const folder = await mkdtemp(join(tmpdir(), 'room-ledger-bench-'))
const figures: Measurement[] = []
let running = new AsyncDisposableStack()

/** Stops the running benchmark and prints the results so far. */
const end = async (exitCode: number): Promise<never> => {
  // The current measurement fails because its processes are stopped.
  process.on('uncaughtException', () => undefined)
  await running.disposeAsync()
  await rm(folder, { recursive: true, force: true })
  const machine = `${cpus().length} × ${cpus()[0]?.model.trim()}, Linux ${release()}, Node ${process.version}`
  const at = new Date().toISOString()
  if (options.json) {
    await writeFile(options.json, JSON.stringify({ at, machine, figures }, undefined, 2))
  }
  console.log(`${formatTable(figures)}\n\n${at.slice(0, 10)}, ${machine}`)
  process.exit(exitCode)
}
let ending: Promise<never> | undefined
const finish = (exitCode: number): Promise<never> => (ending ??= end(exitCode))
// Some shells send the signal twice. The second one must not interrupt the cleanup.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => void finish(130))
}

const { quick: isQuick, rounds = isQuick ? 3 : 5, ledgers = folder, profile, events = isQuick ? 20_000 : 1_000_000 } = options
const benchFor = createBench({ folder, ledgers, isQuick, rounds: Number(rounds), events: Number(events), profile })
try {
  for (const name of names) {
    console.error(`${new Date().toLocaleTimeString('en-GB')} ${name}`)
    running = new AsyncDisposableStack()
    figures.push(...(await benchmarks[name]!(benchFor(running))))
    await running.disposeAsync()
  }
  await finish(0)
} catch (error) {
  console.error(error)
  await finish(1)
}
