import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { readPeakResidentMb, readResidentMb } from '../../support/programs/process-stats.js'
import { runProgram } from '../../support/programs/program.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { checkout, type Service } from '../service.js'
import { buildMetadata } from './large-metadata.js'

/** In ten minutes, each of 500 rooms gets 60 updates. */
const perSecond = { updates: 50, lateCallbacks: 2, histories: 1 }
const memoryLimitMb = 1024

/** Runs ten minutes of updates of 16 KB, late callbacks, and reads. A backup starts after eight minutes. */
export const runLargeMetadataSoak = async (bench: Bench): Promise<readonly Measurement[]> => {
  const { rooms, seconds } = bench.isQuick ? { rooms: 20, seconds: 10 } : { rooms: 500, seconds: 600 }
  const roomIds = Array.from({ length: rooms }, (_, index) => `large-${index}`)
  const directory = await bench.createDirectory('soak')
  const service = await bench.service(directory, { RECONCILE_RATE: '0' })
  const { send, close } = createCallbackClient(service.url, 20)
  const createdAt = Date.now() - 60_000
  await Promise.all(roomIds.map((roomId) => send(buildCreateCallback(roomId, 'anna', createdAt))))

  const endsAt = performance.now() + seconds * 1000
  /** Visits `rate` rooms each second, and returns the number of visits. A slow service lowers the rate, so that no queue builds up. */
  const visitRooms = async (rate: number, visit: (roomId: string, count: number) => Promise<unknown>): Promise<number> => {
    let count = 0
    for (; performance.now() < endsAt; count += rate) {
      const counts = Array.from({ length: rate }, (_, index) => count + index)
      await Promise.all([delay(1000), ...counts.map((next) => visit(roomIds[next % rooms]!, next))])
    }
    return count
  }
  const readHistory = async (roomId: string): Promise<void> => {
    const response = await service.get(`/v1/rooms/${roomId}/history`)
    assert.ok(response.ok)
    await response.arrayBuffer()
  }
  const backupTarget = join(await bench.createDirectory('backup'), 'copy')
  const [updateCount, totalMb] = await Promise.all([
    visitRooms(perSecond.updates, (roomId) => send(buildMetadata(roomId, Date.now(), 2_000))),
    delay(0.8 * seconds * 1000).then(() => measureBackup(service, directory, backupTarget)),
    visitRooms(perSecond.lateCallbacks, (roomId, count) => send(buildMetadata(roomId, createdAt + 1 + count, 2_000))),
    visitRooms(perSecond.histories, readHistory),
  ])
  await close()
  await service.caughtUp()

  const label = `soak of ${rooms} rooms with updates of 16 KB`
  return [
    { what: `${label}: updates per room`, unit: '', values: [updateCount / rooms] },
    { what: `${label}: peak memory of the service`, unit: 'MB', values: [readPeakResidentMb(service.pid)], target: { atMost: 750 } },
    { what: `${label}: peak memory of the service and a backup`, unit: 'MB', values: [totalMb], target: { atMost: memoryLimitMb } },
  ]
}

/** Runs `room-ledger backup`, and returns the highest total of its resident memory and the service's, in megabytes. */
const measureBackup = async (service: Service, directory: string, target: string): Promise<number> => {
  const backup = runProgram(['backup', target], buildTestSettings(directory), directory, checkout)
  let peakMb = 0
  const sampler = setInterval(() => {
    try {
      // A process that has exited but has not been reaped reports no memory.
      peakMb = Math.max(peakMb, service.memoryMb() + (readResidentMb(backup.pid) || 0))
    } catch {
      // The backup has just ended.
    }
  }, 50)
  const { code } = await backup.ended.finally(() => clearInterval(sampler))
  assert.equal(code, 0, backup.output())
  return peakMb
}
