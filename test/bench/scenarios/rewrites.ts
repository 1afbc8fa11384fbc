import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { openSqliteEventLog } from '#store/sqlite'
import { getHost } from '../../support/activity/generate-activity.js'
import { activitySettings } from '../../support/activity/activity.js'
import { copyIndexedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { erase } from '../erase.js'
import type { Measurement } from '../measurement.js'
import type { Service } from '../service.js'
import { describePeakMemory, describeSlowestCallback, runUnderTraffic } from '../traffic.js'

const dayMs = 86_400_000
const expiredDays = 7
const retentionTimeoutMs = 30 * 60_000

/** Erases the busiest host from a realistic ledger while callbacks arrive. */
export const measureAgedErasure = async (bench: Bench): Promise<readonly Measurement[]> => {
  const service = await bench.service(await copyIndexedLedger(bench), activitySettings)
  await service.caughtUp()
  return measureUnderTraffic('erasure of the busiest host', service, () => erase(service, getHost(0).account, 'respond-async'))
}

/** Expires the oldest week of a realistic ledger while callbacks arrive. */
export const measureAgedRetention = async (bench: Bench): Promise<readonly Measurement[]> => {
  const directory = await copyIndexedLedger(bench)
  const storeFile = join(directory, 'room-ledger.db')
  const { ino: originalInode } = statSync(storeFile)
  const days = Math.round((Date.now() - (await readFirstFactTime(storeFile))) / dayMs) - expiredDays
  const service = await bench.service(directory, { ...activitySettings, RETENTION_DAYS: String(days), RETENTION_SCOPE: 'all' })
  // The run begins at startup, and its last step replaces the store's file.
  return measureUnderTraffic(`retention of the oldest ${expiredDays} days`, service, async () => {
    const signal = AbortSignal.timeout(retentionTimeoutMs)
    while (statSync(storeFile).ino === originalInode) {
      await delay(200, undefined, { signal })
    }
  })
}

const measureUnderTraffic = async (work: string, service: Service, task: () => Promise<unknown>): Promise<readonly Measurement[]> => {
  // The traffic continues while the disk frees the replaced file.
  const trailingSeconds = 10
  const { seconds, slowestMs } = await runUnderTraffic(service, () => task().then(() => delay(trailingSeconds * 1000)))
  return [
    { what: work, unit: 's', values: [seconds - trailingSeconds] },
    describeSlowestCallback(work, slowestMs),
    describePeakMemory(work, service),
  ]
}

const readFirstFactTime = async (storeFile: string): Promise<number> => {
  const log = openSqliteEventLog(storeFile)
  const [first] = await Array.fromAsync(log.readAll({ prefixes: ['room-'], limit: 1 }))
  await log.close()
  return Date.parse(String(first!.metadata['occurredAt']))
}
