import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { readCpuTimeMs, readPeakResidentMb } from '../../support/programs/process-stats.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { Service } from '../service.js'

const connections = 20
const settings = { RECONCILE_RATE: '0' }

/** The vendor allows 2 KB for a value, and 16 KB for a room. */
export const buildMetadata = (RoomId: string, EventTime: number, valueBytes: number) => ({
  CallbackCommand: 'Live.CallbackAfterSetMetadata',
  RoomId,
  Operator_Account: 'anna',
  Metadata: Array.from({ length: 8 }, (_, index) => ({ Key: `key${index}`, Value: randomBytes(valueBytes / 2).toString('hex') })),
  EventTime,
})

/** Measures the peak memory for rooms whose metadata is as large as the vendor allows. `--events` scales the number of rooms. */
export async function* measureLargeMetadata(bench: Bench): AsyncGenerator<Measurement> {
  const roomIds = Array.from({ length: Math.max(connections, bench.events / 2_000) }, (_, index) => `large-${index}`)
  const updates = bench.isQuick ? 5 : 60
  const directory = await bench.createDirectory('large-metadata')
  const forEachRoom = async (run: (roomId: string) => Promise<unknown>): Promise<void> => {
    for (let first = 0; first < roomIds.length; first += connections) {
      await Promise.all(roomIds.slice(first, first + connections).map(run))
    }
  }
  const startedAt = Date.now() - 3_600_000
  const sendRounds = async (service: Service, rounds: number, build: (roomId: string, round: number) => { CallbackCommand: string }) => {
    const { send, close } = createCallbackClient(service.url, connections)
    for (let round = 0; round < rounds; round += 1) {
      await forEachRoom((roomId) => send(build(roomId, round)))
    }
    await close()
    await service.caughtUp()
  }
  const toPeak = (when: string, { pid }: Service, atMost: number): Measurement => ({
    what: `${roomIds.length} rooms with ${updates} updates of 16 KB: peak memory ${when}`,
    unit: 'MB',
    values: [readPeakResidentMb(pid)],
    target: { atMost },
  })

  const first = await bench.service(directory, settings)
  await sendRounds(first, 1, (roomId) => buildCreateCallback(roomId, 'anna', startedAt))
  const cpuMsBefore = readCpuTimeMs(first.pid)
  await sendRounds(first, updates, (roomId, round) => buildMetadata(roomId, startedAt + (round + 1) * 5_000, 2_000))
  yield { what: 'CPU time of such an update', unit: 'ms', values: [(readCpuTimeMs(first.pid) - cpuMsBefore) / updates / roomIds.length] }
  yield toPeak('during the updates', first, 750)
  await first.stop()

  const second = await bench.service(directory, settings)
  await sendRounds(second, 1, (roomId) => buildMetadata(roomId, Date.now(), 2))
  yield toPeak('after a restart and a small update', second, 450)
  await sendRounds(second, 1, (roomId) => buildMetadata(roomId, startedAt + 1, 2_000))
  yield toPeak('after a late callback for each', second, 750)
  await forEachRoom(async (roomId) => (await second.get(`/v1/rooms/${roomId}/history`)).arrayBuffer())
  yield toPeak('after reading each history', second, 750)
  await second.stop()

  await rm(join(directory, 'derived'), { recursive: true })
  const third = await bench.service(directory, settings)
  await third.caughtUp()
  yield toPeak('during a rebuild', third, 750)
}
