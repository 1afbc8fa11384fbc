import assert from 'node:assert/strict'
import { randomBytes, randomInt } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { activitySettings } from '../../support/activity/activity.js'
import { readCpuTimeMs, readPeakResidentMb } from '../../support/programs/process-stats.js'
import { createCallbackClient, runAtRate } from '../../support/vendors/vendor-load.js'
import { copyIndexedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { createCallbackSender, type CallbackLoad } from '../callback-load.js'
import { compareBuilds, noRegression } from '../compare-builds.js'
import { callbackAt, type CallbackSeries } from '../generator/series.js'
import { waitUntilIdle } from '../idle.js'
import { percentile, type Measurement } from '../measurement.js'
import type { SlicedRun } from '../rounds.js'
import type { Service } from '../service.js'

const callbacksPerSecond = 20
const openRooms = 500
const warmUpSlices = 4
const readers = 32
const listsPerReader = 30
const webhookPath = '/v1/webhooks/bench'
const localDeliveries = { DELIVERY_ALLOW: '127.0.0.1' }

/** Measures the everyday load of an application on an aged ledger. The baseline is the `--release` checkout, if given. */
export const measureSteadyRate = (bench: Bench): Promise<Measurement[]> =>
  compareBuilds(bench, (build) =>
    measureBuild(bench, async () =>
      bench.service(await copyIndexedLedger(bench, bench.events / 10, build), { ...activitySettings, ...localDeliveries }, build),
    ),
  )

export const measureSteadyRateOnEventStore = async (bench: Bench): Promise<Measurement[]> => {
  const server = process.env['TEST_EVENTSTORE_URL']
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
    return []
  }
  return compareBuilds(bench, (build) => {
    const settings = { ...localDeliveries, EVENT_STORE_URL: server, EVENT_STORE_PREFIX: `steady${randomBytes(4).toString('hex')}` }
    return measureBuild(bench, async () => bench.service(await bench.createDirectory('steady'), settings, build))
  })
}

async function* measureBuild(bench: Bench, startService: () => Promise<Service>): SlicedRun<Measurement[]> {
  // In a short phase, one garbage collection would decide the result.
  const seconds = bench.isQuick ? 10 : 41
  const service = await startService()
  await service.caughtUp()
  const series: CallbackSeries = { run: 'steady', shape: 'hosted', rooms: openRooms, startedAt: Date.now() }
  const sendBurst = createCallbackSender(bench, service, { ...series, run: 'burst' })
  const burstOptions = { connections: 32, count: bench.isQuick ? 300 : 2_000, seconds: 600 }
  const vendor = createCallbackClient(service.url, 32)
  let sentCount = 0
  const sendNext = async (): Promise<void> => void (await vendor.send({ ...callbackAt(series, sentCount++), EventTime: Date.now() }))
  /** Returns the CPU time per callback. */
  const sendSteadily = async (): Promise<number> => {
    const cpuMsBefore = readCpuTimeMs(service.pid)
    // Without the random offset, the same build would always get its callback just before the other.
    const { length } = await runAtRate(callbacksPerSecond, seconds, () => delay(randomInt(1000 / callbacksPerSecond)).then(sendNext))
    await waitUntilIdle(service.pid)
    return (readCpuTimeMs(service.pid) - cpuMsBefore) / length
  }
  /** V8 compiles for each new kind of load, which adds up to a fifth to the first phase, but nothing to a service that keeps running. */
  const sendAfterWarmUp = (): Promise<number> => sendSteadily().then(sendSteadily)
  const read = async (path: string) => {
    const response = await service.get(path)
    assert.ok(response.ok)
    return response.json()
  }
  const timeList = (): Promise<number> => timeTask(async () => assert.equal((await read('/v1/rooms?status=active')).indexLag, undefined))
  /** The offset is random, so that the reads do not always meet a batch at the same point. */
  const timeListEachSecond = (): Promise<number[]> =>
    Promise.all(Array.from({ length: seconds }, (_, second) => delay(second * 1000 + randomInt(1000)).then(timeList)))
  const timeFeedDelivery = async (): Promise<number> => {
    const { cursor } = await read('/v1/events?after=now')
    // Without the offset, each callback would meet the feed's poll at the same point.
    await delay(randomInt(100))
    return timeTask(() => Promise.all([read(`/v1/events?wait=5&after=${encodeURIComponent(cursor)}`), sendNext()]))
  }

  // Warm up the service, and open the rooms. Short slices keep one build from cooling down while the other starts.
  for (let slice = 0; slice < warmUpSlices; slice += 1) {
    yield
    await sendBurst({ ...burstOptions, count: burstOptions.count / warmUpSlices })
    await repeat(openRooms / warmUpSlices, sendNext)
  }
  await repeat(20, timeList)
  yield

  // This load is light, so both builds take it at once, and a change of the machine's speed affects them equally.
  const quietPhase = sendAfterWarmUp()
  yield
  const cpuMs = await quietPhase
  const receiver = await bench.child('baselines/receiver.ts').request<{ url: string }>({})
  await service.send('PUT', webhookPath, { url: receiver.url, from: 'now' })
  yield
  const webhookPhase = sendAfterWarmUp()
  yield
  const cpuMsWithWebhook = await webhookPhase
  const everydayPhase = Promise.all([sendSteadily(), timeListEachSecond()])
  yield
  const [everydayCpuMs, listMs] = await everydayPhase
  await service.send('DELETE', webhookPath)
  yield

  const cachedListMs = await repeat(40, timeList)
  const concurrentListsMs = await timeTask(() => Promise.all(Array.from({ length: readers }, () => repeat(listsPerReader, timeList))))
  const feedMs: number[] = []
  while (feedMs.length < (bench.isQuick ? 20 : 100)) {
    yield
    feedMs.push(...(await repeat(20, timeFeedDelivery)))
  }
  const bursts: CallbackLoad[] = []
  while (bursts.length < (bench.isQuick ? 1 : 3)) {
    yield
    bursts.push(await sendBurst(burstOptions))
    // The server's projections must not slow down the other build's burst.
    await service.caughtUp()
  }
  // The rate needs a machine of its own, but CPU times are comparable only if both builds work at once.
  const sharedBursts: CallbackLoad[] = []
  while (sharedBursts.length < bursts.length) {
    yield
    const burst = sendBurst(burstOptions)
    yield
    sharedBursts.push(await burst)
    await service.caughtUp()
  }
  const peakMb = readPeakResidentMb(service.pid)
  await vendor.close()
  await service.stop()

  const label = `${callbacksPerSecond} callbacks a second`
  return [
    { what: `${label}: CPU time per callback`, unit: 'ms', values: [cpuMs], target: noRegression },
    { what: `${label}, with a webhook: CPU time per callback`, unit: 'ms', values: [cpuMsWithWebhook], target: noRegression },
    {
      what: `${label}, with a webhook and a list each second: CPU time per callback`,
      unit: 'ms',
      values: [everydayCpuMs],
      target: noRegression,
    },
    { what: `${label}, with a webhook and a list each second: the list's p50`, unit: 'ms', values: [percentile(listMs, 0.5)] },
    { what: `${label}, with a webhook and a list each second: the list's p95`, unit: 'ms', values: [percentile(listMs, 0.95)] },
    { what: 'a list on an idle ledger: p50', unit: 'ms', values: [percentile(cachedListMs, 0.5)] },
    {
      what: `a list on an idle ledger: rate with ${readers} readers`,
      unit: '/s',
      values: [(readers * listsPerReader * 1000) / concurrentListsMs],
    },
    { what: 'from a callback to the feed: p50', unit: 'ms', values: [percentile(feedMs, 0.5)] },
    { what: 'bursts: callbacks per second', unit: '/s', values: [mean(bursts.map(({ rate }) => rate))] },
    { what: 'bursts: CPU time per callback', unit: 'ms', values: [mean(sharedBursts.map((burst) => burst.cpuMs))], target: noRegression },
    { what: 'peak memory', unit: 'MB', values: [peakMb], target: noRegression },
  ]
}

const repeat = <Result>(length: number, task: () => Promise<Result>): Promise<Result[]> => Array.fromAsync({ length }, task)

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value) / values.length

const timeTask = async (task: () => Promise<unknown>): Promise<number> => {
  const startedAt = performance.now()
  await task()
  return performance.now() - startedAt
}
