import { existsSync } from 'node:fs'
import { findExpiredLivesAndCallbacks, getRetentionCutoff } from '#ledger'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { logger } from '../logger.js'
import { formatCount } from '../run-command.js'
import { createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

/** The time limit for finding expired data. The search reads every stored callback, so it can be slow on a large ledger. */
const searchTimeoutMs = 10_000

/**
 * Reports data that is past the retention period but is not removed under the default `RETENTION_SCOPE`. This check is read-only, so it is
 * safe while the service is running.
 */
export const checkRetention = async ({
  eventStore,
  retentionDays,
  retentionScope,
}: Pick<Settings, 'eventStore' | 'retentionDays' | 'retentionScope'>): Promise<readonly DoctorFinding[]> => {
  if (retentionDays === 0) {
    return retentionScope === 'all'
      ? [createNoteFinding('retention', 'RETENTION_SCOPE=all has no effect until you set RETENTION_DAYS')]
      : []
  }
  const period = formatCount(retentionDays, 'day')
  if (retentionScope === 'all') {
    return [createOkFinding('retention', `broadcasts and stored callbacks are emptied after ${period}`)]
  }
  if (eventStore.kind === 'sqlite' && !existsSync(eventStore.path)) {
    return []
  }
  try {
    const log = await openEventLog(eventStore, logger)
    const timeout = AbortSignal.timeout(searchTimeoutMs)
    const cutoff = getRetentionCutoff(new Date().toISOString(), retentionDays)
    const { livesByStream, callbacks } = await findExpiredLivesAndCallbacks(log, cutoff, timeout).finally(() => log.close())
    const lives = livesByStream.values().reduce((total, count) => total + count, 0)
    if (lives + callbacks === 0) {
      return timeout.aborted
        ? [createSkippedFinding('retention', 'the log is too long to search. RETENTION_SCOPE=all also empties old data of rooms in use')]
        : [createOkFinding('retention', `no broadcast or stored callback outlives the retention period of ${period}`)]
    }
    const atLeast = timeout.aborted ? 'at least ' : ''
    const oldData = `${atLeast}${formatCount(lives, 'broadcast')} (with a room ID that is still in use) and ${formatCount(callbacks, 'stored callback')}`
    return [
      createNoteFinding(
        'retention',
        `${oldData} are older than ${period} but still have their content. To delete it, set RETENTION_SCOPE=all`,
      ),
    ]
  } catch (error) {
    return [createSkippedFinding('retention', `not checked, because the store could not be read: ${(error as Error).message}`)]
  }
}
