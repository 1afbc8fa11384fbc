import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { readPeakResidentMb, readResidentMb } from '../../support/programs/process-stats.js'
import { runProgram } from '../../support/programs/program.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { createCallbackClient, runAtRate } from '../../support/vendors/vendor-load.js'
import type { Bench } from '../bench.js'
import { percentile, type Measurement } from '../measurement.js'
import { checkout, type Service } from '../service.js'
import { buildMetadata } from './large-metadata.js'

/** In ten minutes, each of 500 rooms gets 60 updates. */
const perSecond = { updates: 50, lateCallbacks: 2, histories: 1 }
const memoryLimitMb = 1024

/** Runs ten minutes of updates of 16 KB, late callbacks, and reads. A backup starts in the last minute. */
export const runLargeMetadataSoak = async (bench: Bench): Promise<readonly Measurement[]> => {
  const { rooms, seconds } = bench.isQuick ? { rooms: 20, seconds: 10 } : { rooms: 500, seconds: 600 }
  const roomIds = Array.from({ length: rooms }, (_, index) => `large-${index}`)
  const directory = await bench.createDirectory('soak')
  const service = await bench.service(directory, { RECONCILE_RATE: '0' })
  const { send, close } = createCallbackClient(service.url, 20)
  const createdAt = Date.now() - 60_000
  await Promise.all(roomIds.map((roomId) => send(buildCreateCallback(roomId, 'anna', createdAt))))

  const visitRooms = (rate: number, visit: (roomId: string, count: number) => Promise<unknown>): Promise<number[]> => {
    let count = 0
    return runAtRate(rate, seconds, async () => {
      count += 1
      await visit(roomIds[count % rooms]!, count)
    })
  }
  const readHistory = async (roomId: string): Promise<void> => {
    const response = await service.get(`/v1/rooms/${roomId}/history`)
    assert.ok(response.ok)
    await response.arrayBuffer()
  }
  const backupTarget = join(await bench.createDirectory('backup'), 'copy')
  const [updateMs, totalMb] = await Promise.all([
    visitRooms(perSecond.updates, (roomId) => send(buildMetadata(roomId, Date.now(), 2_000))),
    delay(0.9 * seconds * 1000).then(() => measureBackup(service, directory, backupTarget)),
    visitRooms(perSecond.lateCallbacks, (roomId, count) => send(buildMetadata(roomId, createdAt + count, 2_000))),
    visitRooms(perSecond.histories, readHistory),
  ])
  await close()
  await service.caughtUp()

  const label = `soak of ${rooms} rooms with updates of 16 KB`
  return [
    { what: `${label}: p99 of an update`, unit: 'ms', values: [percentile(updateMs, 0.99)] },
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
