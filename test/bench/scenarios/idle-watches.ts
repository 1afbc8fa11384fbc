import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { createLedgerClient } from '#client'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import { openTestStore } from '../../support/service/test-store.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import type { Measurement, Target } from '../measurement.js'

const watchCount = 100

/** Measures what open dashboards cost the service while no room changes. */
export async function* measureIdleWatches(bench: Bench): AsyncGenerator<Measurement> {
  yield* await measureStore(bench, 'SQLite', {}, { atMost: 100 })

  const store = await openTestStore(await bench.createDirectory('store'), 'eventstoredb')
  const name = process.env['TEST_EVENTSTORE_URL'] === undefined ? "EventStoreDB's test double" : 'EventStoreDB'
  const settings = { ...store.env, EVENT_STORE_PREFIX: `watches${randomBytes(4).toString('hex')}` }
  yield* await measureStore(bench, name, settings).finally(() => store.close())
}

const measureStore = async (bench: Bench, name: string, settings: Record<string, string>, target?: Target): Promise<Measurement[]> => {
  // Each watch runs its query once in 30 s.
  const seconds = bench.isQuick ? 5 : 30
  const service = await bench.service(await bench.createDirectory('watches'), { ...settings, LOG_LEVEL: 'info' })
  const sendCallbacks = createCallbackSender(bench, service, { run: 'watches', shape: 'lives', rooms: 100, startedAt: Date.now() })
  await sendCallbacks({ connections: 8, count: 200, seconds: 60 })
  await service.caughtUp()

  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  // Each watch has its own client and starts at its own time, like 100 separate pages.
  const watches = Array.from({ length: watchCount }, async (_, index) => {
    await delay((index * 1000) / watchCount)
    const ledger = createLedgerClient({ url: service.url, apiKey: service.secret })
    const options = { signal: stopping.signal, onRetry: assert.ifError }
    return Array.fromAsync(ledger.watch(() => ledger.listRooms({ status: 'active' }), options))
  })
  const countLogLines = (): number => service.readLog().split('\n').length
  // Warm up the service.
  await delay(seconds * 1000)

  const before = { cpuMs: readCpuTimeMs(service.pid), logLines: countLogLines() }
  await delay(seconds * 1000)
  const cpuMs = readCpuTimeMs(service.pid) - before.cpuMs
  const logLines = countLogLines() - before.logLines
  stopping.abort()
  assert.equal((await Promise.all(watches)).flat().length, watchCount, 'Each idle watch must yield once.')
  await service.stop()

  const label = `${watchCount} idle watches on ${name}`
  return [
    { what: `${label}: CPU time per second`, unit: 'ms', values: [cpuMs / seconds], target },
    { what: `${label}: log lines in ${seconds} s`, unit: '', values: [logLines], target: { atMost: 2 } },
  ]
}
