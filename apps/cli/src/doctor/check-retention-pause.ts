import { maxClockLeadMs, retentionPauseReasons, SettledCheck } from '#ledger'
import { hasSilentInstance } from '#ledger/coverage'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { tryReadBacklog } from '../common/local-inbox.js'
import { logger } from '../common/logger.js'
import { readVendorTime } from './check-vendor.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

/** Reports why retention would not run now. A store that cannot be read is reported by the other checks. */
export const checkRetentionPause = async (
  { eventStore, retentionDays, dataDir, live }: Settings,
  inSandbox: boolean,
): Promise<readonly DoctorFinding[]> => {
  const log = retentionDays === 0 ? undefined : await openEventLog(eventStore, logger).catch(() => undefined)
  if (!log) {
    return []
  }
  const backlog = tryReadBacklog(dataDir)
  const check = new SettledCheck(log, {
    hasInboxBacklog: () => typeof backlog !== 'string' && backlog.waiting > 0,
    hasSilentInstance: () => hasSilentInstance(log, dataDir),
    isClockAhead: async (time) => !inSandbox && time - (await readVendorTime(live.baseUrl)) > maxClockLeadMs,
  })
  const cause = await check.findDoubt(new Date().toISOString()).catch(() => undefined)
  await log.close()
  const createFinding = cause === 'restored' || cause === 'events-lost' ? createErrorFinding : createNoteFinding
  return cause ? [createFinding('retention', `is paused. ${retentionPauseReasons[cause]}`)] : []
}
