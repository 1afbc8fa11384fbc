import { maxClockLeadMs, retentionPauseReasons, SettledCheck } from '#ledger'
import { Continuity } from '#ledger/continuity'
import { hasSilentInstance } from '#ledger/coverage'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { createLocalWitnesses } from '../common/local-continuity.js'
import { tryReadBacklog } from '../common/local-inbox.js'
import { logger } from '../common/logger.js'
import { readVendorTime } from './check-vendor.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

/** Reports why retention would not run now, and a pause of erasures even without retention. A store that cannot be read is reported by the other checks. */
export const checkRetentionPause = async (
  settings: Settings,
  { inSandbox, matchesCheckpoints }: { readonly inSandbox: boolean; readonly matchesCheckpoints: boolean },
): Promise<readonly DoctorFinding[]> => {
  const { eventStore, retentionDays, isRetentionScopeSet, dataDir, live } = settings
  const log = await openEventLog(eventStore, logger).catch(() => undefined)
  if (!log) {
    return []
  }
  const backlog = tryReadBacklog(dataDir)
  const { dataDir: dataDirWitness, checkpoints } = createLocalWitnesses(log, settings)
  // A comparison reads the whole log, so one that has just passed is not repeated.
  const continuity = Continuity.readOnly(log, matchesCheckpoints ? [dataDirWitness] : [dataDirWitness, checkpoints])
  const check = new SettledCheck(log, continuity, {
    usesDefaultScope: retentionDays > 0 && !isRetentionScopeSet,
    hasInboxBacklog: () => typeof backlog !== 'string' && backlog.waiting > 0,
    hasSilentInstance: () => hasSilentInstance(log, dataDir),
    isClockAhead: async (time) => !inSandbox && time - (await readVendorTime(live.baseUrl)) > maxClockLeadMs,
  })
  const findPause = async (): Promise<readonly DoctorFinding[]> => {
    const { paused } = await check.readStatus()
    // The service records such a loss at its next start.
    const isLost = paused === undefined && (await continuity.check()) === 'events-lost'
    if (paused !== undefined || isLost) {
      return [createErrorFinding('retention', `is paused. ${paused ?? retentionPauseReasons['events-lost']}`)]
    }
    const cause = retentionDays === 0 ? undefined : await check.findDoubt(new Date().toISOString())
    return cause ? [createNoteFinding('retention', `is paused. ${retentionPauseReasons[cause]}`)] : []
  }
  return findPause()
    .catch(() => [])
    .finally(() => log.close())
}
