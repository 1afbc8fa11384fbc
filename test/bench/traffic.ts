import { getHost } from '../support/activity/generate-activity.js'
import { buildCreateCallback, buildSeatsCallback } from '../support/steps/on-air-steps.js'
import { readPeakResidentMb } from '../support/programs/process-stats.js'
import { createCallbackClient } from '../support/vendors/vendor-load.js'
import { createCallback } from './generator/callback.js'
import { percentile, type Measurement } from './measurement.js'

const callbacksPerSecond = 20
const liveRooms = 20

/** The hosts after the most popular one go live in their old rooms, and then change seats and scores. */
const buildLiveCallback = (n: number) => {
  const { account, roomId } = getHost(1 + (n % liveRooms))
  const round = Math.floor(n / liveRooms)
  if (round === 0) {
    return buildCreateCallback(roomId, account, Date.now())
  }
  return round % 2 === 1
    ? buildSeatsCallback(roomId, { 1: `caller-${round}` }, Date.now())
    : createCallback('score', { RoomId: roomId, EventTime: Date.now(), slot: 0, ownerChanges: 0 })
}

/** Times a task while callbacks arrive at a steady rate. A rejected callback counts as infinitely slow. */
export const runUnderTraffic = async ({ url }: { readonly url: string }, task: () => Promise<unknown>) => {
  const vendor = createCallbackClient(url, 32)
  const latencies: Promise<number>[] = []
  const send = (): void => {
    const sentAt = performance.now()
    const response = vendor.send(buildLiveCallback(latencies.length))
    latencies.push(
      response.then(
        () => performance.now() - sentAt,
        () => Infinity,
      ),
    )
  }
  send()
  const timer = setInterval(send, 1000 / callbacksPerSecond)
  const startedAt = performance.now()
  await task().finally(() => clearInterval(timer))
  const seconds = (performance.now() - startedAt) / 1000
  const latenciesMs = await Promise.all(latencies)
  await vendor.close()
  return { seconds, slowestMs: Math.max(...latenciesMs), p99Ms: percentile(latenciesMs, 0.99) }
}

export const describeSlowestCallback = (work: string, slowestMs: number): Measurement => ({
  what: `${work}: slowest callback`,
  unit: 'ms',
  values: [slowestMs],
  target: { atMost: 1_000 },
})

export const describePeakMemory = (work: string, { pid }: { readonly pid: number }): Measurement => ({
  what: `${work}: peak memory`,
  unit: 'MB',
  values: [readPeakResidentMb(pid)],
  target: { atMost: 500 },
})
