import assert from 'node:assert/strict'
import { readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { activitySettings } from '../../support/activity/activity.js'
import { readCpuTimeMs, readPeakResidentMb } from '../../support/programs/process-stats.js'
import { getAgedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import { compareBuilds, noRegression } from '../compare-builds.js'
import { isIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import type { SlicedRun } from '../rounds.js'
import type { Service } from '../service.js'
import { timeStartup } from './start.js'

/** The baseline is the `--release` checkout, if given. */
export async function* measureReadModels(bench: Bench): AsyncGenerator<Measurement> {
  const ledger = await getAgedLedger(bench, bench.events / 10)
  yield* await compareBuilds(bench, (build) => measureRebuild(bench, build, ledger))
  yield* await compareBuilds(bench, (build) => measureCallbacks(bench, build))
}

async function* measureRebuild(bench: Bench, build: string, ledger: { directory: string; count: number }): SlicedRun<Measurement[]> {
  const directory = await bench.copyDirectory(ledger.directory)
  const derived = join(directory, 'derived')
  rmSync(derived, { recursive: true, force: true })
  const service = await bench.service(directory, activitySettings, build)
  const readCpuTimes = startCpuTimer(service.pid)
  let seconds = 0
  let resumedAt: number | undefined
  const readSeconds = (): number => seconds + (resumedAt === undefined ? 0 : (performance.now() - resumedAt) / 1000)
  const secondsUntilTotals = waitForTotals(service).then(readSeconds)
  for (let isFinished = false; !isFinished;) {
    service.suspend()
    yield
    service.resume()
    resumedAt = performance.now()
    // Polling the health routes during the rebuild would add to its CPU time.
    isFinished = await isIdle(service.pid)
    if (isFinished) {
      await service.caughtUp()
    }
    seconds = readSeconds()
    resumedAt = undefined
  }
  const cpuMs = readCpuTimes()
  const totalsSeconds = await secondsUntilTotals
  const peakMb = readPeakResidentMb(service.pid)
  await service.stop()
  const bytes = readdirSync(derived).reduce((sum, name) => sum + statSync(join(derived, name)).size, 0)
  yield
  const startupSeconds = await timeStartup(bench, directory, activitySettings, build)
  rmSync(directory, { recursive: true })
  const label = `rebuild of ${ledger.count.toLocaleString('en')} realistic events`
  return [
    ...describeCpuTime(`${label}: CPU time`, cpuMs, 1),
    { what: `${label}: duration`, unit: 's', values: [seconds], target: noRegression },
    { what: `${label}: time until totals are back`, unit: 's', values: [totalsSeconds], target: noRegression },
    { what: `${label}: peak memory`, unit: 'MB', values: [peakMb], target: noRegression },
    { what: `${label}: the next startup`, unit: 's', values: [startupSeconds], target: noRegression },
    { what: `${label}: size of \`derived/\``, unit: 'MB', values: [bytes / 2 ** 20], target: noRegression },
  ]
}

/** A summary responds with 503 while the room index is being rebuilt. */
const waitForTotals = async (service: Service): Promise<void> => {
  for (;;) {
    const response = await service.get('/v1/broadcasts/summary?by=day&roomId=unused')
    const body = await response.text()
    if (response.status !== 503) {
      return assert.ok(response.ok, body)
    }
    await delay(100)
  }
}

async function* measureCallbacks(bench: Bench, build: string): SlicedRun<Measurement[]> {
  const [rooms, slices] = bench.isQuick ? [500, 2] : [10_000, 8]
  const count = 2 * rooms
  const service = await bench.service(await bench.createDirectory('callbacks'), {}, build)
  const send = createCallbackSender(bench, service, { run: 'bench', shape: 'lives', rooms, startedAt: Date.now() })
  // Creating the rooms also warms up the service.
  await send({ connections: 32, count: rooms, seconds: 600 })
  const readCpuTimes = startCpuTimer(service.pid)
  for (let slice = 0; slice < slices; slice += 1) {
    service.suspend()
    yield
    service.resume()
    await send({ connections: 32, count: count / slices, seconds: 600 })
  }
  await service.caughtUp()
  const cpuMs = readCpuTimes()
  const peakMb = readPeakResidentMb(service.pid)
  await service.stop()
  const label = `callbacks to ${rooms.toLocaleString('en')} rooms`
  return [
    ...describeCpuTime(`${label}: CPU time per callback`, cpuMs, count),
    { what: `${label}: peak memory`, unit: 'MB', values: [peakMb], target: noRegression },
  ]
}

type CpuTimes = Readonly<Record<'main' | 'worker' | 'process', number>>

/** The read-model worker is the busiest thread apart from the main thread. The remaining threads compile code and collect garbage. */
const startCpuTimer = (pid: number): (() => CpuTimes) => {
  const readThreads = () => new Map(readdirSync(`/proc/${pid}/task`).map((id) => [Number(id), readCpuTimeMs(pid, Number(id))]))
  const before = readThreads()
  const processBefore = readCpuTimeMs(pid)
  return () => {
    const used = new Map([...readThreads()].map(([id, ms]) => [id, ms - (before.get(id) ?? 0)]))
    const main = used.get(pid)!
    used.delete(pid)
    return { main, worker: Math.max(...used.values()), process: readCpuTimeMs(pid) - processBefore }
  }
}

const describeCpuTime = (label: string, { main, worker, process }: CpuTimes, count: number): Measurement[] => [
  { what: `${label}, main thread`, unit: 'ms', values: [main / count] },
  { what: `${label}, worker thread`, unit: 'ms', values: [worker / count] },
  { what: `${label}, both threads`, unit: 'ms', values: [(main + worker) / count], target: noRegression },
  { what: `${label}, whole process`, unit: 'ms', values: [process / count] },
]
