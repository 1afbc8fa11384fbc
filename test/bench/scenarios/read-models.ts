import { readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { activitySettings } from '../../support/activity.js'
import { readCpuTimeMs } from '../../support/process-stats.js'
import { getAgedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import { checkout } from '../service.js'

/** The baseline is the `--release` checkout, if given. The targets apply to version 0.3.0. */
export async function* measureReadModels(bench: Bench): AsyncGenerator<Measurement> {
  const ledger = await getAgedLedger(bench, bench.events / 10)
  const builds = bench.release === undefined ? [checkout] : [checkout, bench.release]
  const rounds = builds.map((): (readonly Measurement[])[] => [])
  for (let round = 0; round < bench.rounds; round += 1) {
    // Reversing the order spreads a slow period over both builds.
    for (const build of round % 2 === 0 ? builds : builds.toReversed()) {
      rounds[builds.indexOf(build)]!.push([...(await measureRebuild(bench, build, ledger)), ...(await measureCallbacks(bench, build))])
    }
  }
  for (const [row, { target, ...measurement }] of rounds[0]![0]!.entries()) {
    const [values, earlier] = rounds.map((results) => results.flatMap((rows) => rows[row]!.values))
    const comparison = earlier && { baseline: { name: 'earlier release', values: earlier }, target }
    yield { ...measurement, values: values!, ...comparison }
  }
}

const measureRebuild = async (bench: Bench, build: string, ledger: { directory: string; count: number }): Promise<Measurement[]> => {
  const directory = await bench.copyDirectory(ledger.directory)
  const derived = join(directory, 'derived')
  rmSync(derived, { recursive: true, force: true })
  const service = await bench.service(directory, activitySettings, build)
  const startedAt = performance.now()
  const cpuMs = await measureThreads(service.pid, async () => {
    // Polling the service during the rebuild would add to its CPU time.
    await waitUntilIdle(service.pid)
    await service.caughtUp()
  })
  const seconds = (performance.now() - startedAt) / 1000
  await service.stop()
  const bytes = readdirSync(derived).reduce((sum, name) => sum + statSync(join(derived, name)).size, 0)
  rmSync(directory, { recursive: true })
  const label = `rebuild of ${ledger.count.toLocaleString('en')} realistic events`
  return [
    ...describeCpuTime(`${label}: CPU time`, cpuMs, 1, 0.5),
    { what: `${label}: duration`, unit: 's', values: [seconds] },
    { what: `${label}: size of \`derived/\``, unit: 'MB', values: [bytes / 2 ** 20], target: { atMost: 0.6 } },
  ]
}

const measureCallbacks = async (bench: Bench, build: string): Promise<Measurement[]> => {
  const rooms = bench.isQuick ? 500 : 10_000
  const count = 2 * rooms
  const service = await bench.service(await bench.createDirectory('callbacks'), {}, build)
  const send = createCallbackSender(bench, service, { run: 'bench', shape: 'lives', rooms, startedAt: Date.now() })
  // Creating the rooms also warms up the service.
  await send({ connections: 32, count: rooms, seconds: 600 })
  const cpuMs = await measureThreads(service.pid, async () => {
    await send({ connections: 32, count, seconds: 600 })
    await service.caughtUp()
  })
  await service.stop()
  return describeCpuTime(`callbacks to ${rooms.toLocaleString('en')} rooms: CPU time per callback`, cpuMs, count, 0.7)
}

type CpuTimes = Readonly<Record<'main' | 'worker' | 'process', number>>

/** The read-model worker is the busiest thread apart from the main thread. The remaining threads compile code and collect garbage. */
const measureThreads = async (pid: number, task: () => Promise<void>): Promise<CpuTimes> => {
  const readThreads = () => new Map(readdirSync(`/proc/${pid}/task`).map((id) => [Number(id), readCpuTimeMs(pid, Number(id))]))
  const before = readThreads()
  const processBefore = readCpuTimeMs(pid)
  await task()
  const used = new Map([...readThreads()].map(([id, ms]) => [id, ms - (before.get(id) ?? 0)]))
  const main = used.get(pid)!
  used.delete(pid)
  return { main, worker: Math.max(...used.values()), process: readCpuTimeMs(pid) - processBefore }
}

const describeCpuTime = (label: string, { main, worker, process }: CpuTimes, count: number, atMost: number): Measurement[] => [
  { what: `${label}, main thread`, unit: 'ms', values: [main / count] },
  { what: `${label}, worker thread`, unit: 'ms', values: [worker / count] },
  { what: `${label}, both threads`, unit: 'ms', values: [(main + worker) / count], target: { atMost } },
  { what: `${label}, whole process`, unit: 'ms', values: [process / count] },
]
