import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { forEachConcurrent } from '#async'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { readPeakResidentMb } from '../../support/programs/process-stats.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { checkout } from '../service.js'

const graceSeconds = 10

/** Starts a vendor at which the matching rooms have ended, and the others have a new owner. */
const startVendor = async (createdAt: number, endedRooms: RegExp) => {
  const server = createServer(async (request, response) => {
    const { RoomId = '' } = await json(request)
    const RoomInfo = { RoomId, Owner_Account: 'ben', CreateTime: createdAt / 1000 }
    const isGone = endedRooms.test(RoomId)
    const result = isGone ? { ActionStatus: 'FAIL', ErrorCode: 100004 } : { ActionStatus: 'OK', ErrorCode: 0, Response: { RoomInfo } }
    response.end(JSON.stringify(result))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { url: `http://127.0.0.1:${server.address().port}`, [Symbol.dispose]: () => server.close().closeAllConnections() }
}

/** Measures how long the drift scan takes to record rooms that all changed while the service was stopped. */
export const measureDriftRecovery = async (bench: Bench): Promise<readonly Measurement[]> => [
  ...(await measureRecovery(bench, 'differ', /[13579]$/)),
  ...(await measureRecovery(bench, 'are missing', /\d$/)),
]

const measureRecovery = async (bench: Bench, description: string, endedRooms: RegExp): Promise<readonly Measurement[]> => {
  const count = bench.isQuick ? 500 : 5_000
  // A few rooms always stay open, which proves that the vendor is the right application. Otherwise, the scan would wait for a decision.
  const roomIds = Array.from({ length: count }, (_, index) => `room-${index}`).flatMap((id) =>
    id.endsWith('00') ? [id, `${id}-open`] : id,
  )
  const createdAt = Math.floor(Date.now() / 1000) * 1000 - 3_600_000
  using vendor = await startVendor(createdAt, endedRooms)
  const peaksMb = new Map<string, number[]>()

  const measureSeconds = async (build: string): Promise<number> => {
    const directory = await bench.createDirectory('drift-recovery')
    const stopped = await bench.service(directory, {}, build)
    const { send, close } = createCallbackClient(stopped.url, 32)
    await forEachConcurrent(roomIds, (roomId) => send(buildCreateCallback(roomId, 'anna', createdAt)), 32)
    await Promise.all([close(), stopped.caughtUp()])
    await stopped.stop()
    await delay(graceSeconds * 1000)

    const service = await bench.service(directory, { LIVE_BASE_URL: vendor.url, RECONCILE_RATE: '200' }, build)
    const startedAt = performance.now()
    while ((await (await service.get('/v1/rooms?status=active&owner=anna&limit=1')).json()).items?.length !== 0) {
      await delay(250)
    }
    const seconds = (performance.now() - startedAt) / 1000
    peaksMb.set(build, [...(peaksMb.get(build) ?? []), readPeakResidentMb(service.pid)])
    await service.stop()
    return seconds
  }

  const { release } = bench
  const seconds = await measureInRounds(bench.rounds, {
    current: () => measureSeconds(checkout),
    ...(release && { earlier: async () => (await measureSeconds(release)) + graceSeconds }),
  })
  const label = `${count.toLocaleString('en-US')} rooms that ${description}`
  return [
    {
      what: `${label}: time until all are recorded`,
      unit: 's',
      values: seconds.current,
      ...(release && { baseline: { name: 'earlier release plus the grace period', values: seconds.earlier }, target: { atMost: 1 } }),
    },
    {
      what: `${label}: peak memory`,
      unit: 'MB',
      values: peaksMb.get(checkout),
      ...(release && { baseline: { name: 'earlier release', values: peaksMb.get(release) } }),
    },
  ]
}
