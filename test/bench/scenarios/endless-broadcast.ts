import { buildCreateCallback, buildMemberCallback, buildSeatsCallback } from '../../support/steps/on-air-steps.js'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'
import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'

const shortSeatChanges = 200
const fillBatchSize = 50

/**
 * Measures callbacks in a room that never closes, such as a permanent voice room. The baseline is a room with 200 seat changes. Each
 * callback is indexed before the next one is sent, because a batch would share one replay of the seats.
 */
export const measureEndlessBroadcast = async (bench: Bench): Promise<readonly Measurement[]> => {
  const service = await bench.service(await bench.createDirectory('endless-broadcast'), { LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
  const longSeatChanges = bench.isQuick ? 1_000 : 10_000
  const callbacksPerRound = bench.isQuick ? 20 : 100
  let time = Date.now() - 86_400_000
  const nextTime = (): number => (time += 1_000)
  const { send, close } = createCallbackClient(service.url, fillBatchSize)

  /** Every other change seats a new guest, and every tenth guest loses the connection first. */
  const buildSeatChange = (roomId: string, number: number) => {
    const guest = `guest-${time}`
    const seatChange = buildSeatsCallback(roomId, { [1 + ((number >> 1) % 8)]: number % 2 === 0 ? guest : null }, nextTime())
    return number % 20 === 0 ? [seatChange, buildMemberCallback(roomId, 'HeartbeatInterrupt', [guest], nextTime())] : [seatChange]
  }
  const buildMetadata = (RoomId: string, number: number) => [
    {
      CallbackCommand: 'Live.CallbackAfterSetMetadata',
      RoomId,
      Operator_Account: 'anna',
      Metadata: [{ Key: 'score', Value: String(number) }],
      EventTime: nextTime(),
    },
  ]
  const openRoom = async (seatChanges: number): Promise<string> => {
    const roomId = `voice-${time}`
    await send(buildCreateCallback(roomId, 'anna', nextTime()))
    await send(buildSeatsCallback(roomId, { 0: 'anna' }, nextTime()))
    for (let first = 0; first < seatChanges; first += fillBatchSize) {
      await Promise.all(
        Array.from({ length: fillBatchSize }, (_, n) => buildSeatChange(roomId, first + n).map((body) => send(body))).flat(),
      )
    }
    return roomId
  }
  const measureCpuMs = async (roomId: string, build: typeof buildSeatChange | typeof buildMetadata): Promise<number> => {
    await waitUntilIdle(service.pid)
    const cpuMsBefore = readCpuTimeMs(service.pid)
    const bodies = Array.from({ length: callbacksPerRound }, (_, number) => build(roomId, number)).flat()
    for (const body of bodies) {
      await send(body)
      // A list waits for the index.
      await (await service.get('/v1/rooms?limit=1')).arrayBuffer()
    }
    await service.caughtUp()
    return (readCpuTimeMs(service.pid) - cpuMsBefore) / bodies.length
  }

  const longRoomId = await openRoom(longSeatChanges)
  const measurements: Measurement[] = []
  for (const [kind, build] of Object.entries({ metadata: buildMetadata, seat: buildSeatChange })) {
    const cpuMs = await measureInRounds(bench.rounds, {
      short: async () => measureCpuMs(await openRoom(shortSeatChanges), build),
      long: () => measureCpuMs(longRoomId, build),
    })
    measurements.push({
      what: `CPU time of a ${kind} callback and a list, after ${longSeatChanges.toLocaleString('en-US')} seat changes`,
      unit: 'ms',
      values: cpuMs.long,
      baseline: { name: `after ${shortSeatChanges}`, values: cpuMs.short },
      target: { atMost: 2 },
    })
  }
  await close()
  return measurements
}
