import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { activitySettings } from '../../support/activity/activity.js'
import { countWakes, readCpuTimeMs } from '../../support/programs/process-stats.js'
import { openTestStore, realServerUrl } from '../../support/service/test-store.js'
import { copyIndexedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import { compareBuilds, noRegression } from '../compare-builds.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import type { SlicedRun } from '../rounds.js'
import type { Service } from '../service.js'

/** Measures what waiting costs. The baseline is the `--release` checkout, if given. */
export async function* measureIdleService(bench: Bench): AsyncGenerator<Measurement> {
  for (const events of [bench.events / 100, bench.events / 10]) {
    const size = `${events.toLocaleString('en')} events`
    yield* await compareBuilds(bench, (build) => measureBuild(bench, `SQLite, ${size}`, () => startOnSqlite(bench, events, build)))

    const store = await openTestStore(await bench.createDirectory('store'), 'eventstoredb')
    const label = `${realServerUrl === undefined ? "EventStoreDB's test double" : 'EventStoreDB'}, ${size}`
    yield* await compareBuilds(bench, (build) =>
      measureBuild(bench, label, () => startOnEventStore(bench, store.url, events, build)),
    ).finally(() => store.close())
  }
}

const startOnSqlite = async (bench: Bench, events: number, build: string): Promise<Service> =>
  bench.service(await copyIndexedLedger(bench, events, build), activitySettings, build)

const startOnEventStore = async (bench: Bench, url: string, events: number, build: string): Promise<Service> => {
  const settings = { EVENT_STORE_URL: url, EVENT_STORE_PREFIX: `idle${randomBytes(4).toString('hex')}` }
  const service = await bench.service(await bench.createDirectory('idle'), settings, build)
  const sendCallbacks = createCallbackSender(bench, service, { run: 'idle', shape: 'lives', rooms: 500, startedAt: Date.now() })
  await sendCallbacks({ connections: 32, count: events, seconds: 3_600 })
  return service
}

async function* measureBuild(bench: Bench, label: string, startService: () => Promise<Service>): SlicedRun<Measurement[]> {
  const seconds = bench.isQuick ? 5 : 60
  const service = await startService()
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  yield

  const measure = async () => {
    // When a process has become idle, V8 shrinks its heap with a few full garbage collections.
    await delay(seconds * 1000)
    const before = { cpuMs: readCpuTimeMs(service.pid), wakes: countWakes(service.pid) }
    await delay(seconds * 1000)
    return { cpuMs: readCpuTimeMs(service.pid) - before.cpuMs, wakes: countWakes(service.pid) - before.wakes }
  }
  // Both builds wait at once, so that a change of the machine's speed affects them equally.
  const measuring = measure()
  yield
  const { cpuMs, wakes } = await measuring
  yield
  await service.stop()

  return [
    { what: `${label}: wakes of the main thread`, unit: '/s', values: [wakes / seconds], target: noRegression },
    { what: `${label}: CPU time per second`, unit: 'ms', values: [cpuMs / seconds], target: noRegression },
  ]
}
