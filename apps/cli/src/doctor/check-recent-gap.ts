import { readRecentGap } from '#ledger/coverage'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { logger } from '../common/logger.js'
import { createNoteFinding, type DoctorFinding } from './finding.js'

const advice = 'Import them if they were logged, and otherwise leave the gap. See docs/how-to/find-a-missing-callback.md'

/** A gap is a note, because leaving it open can be right. A store that cannot be read is reported by the other checks. */
export const checkRecentGap = async ({ eventStore, dataDir }: Settings): Promise<readonly DoctorFinding[]> => {
  const log = await openEventLog(eventStore, logger).catch(() => undefined)
  const gap =
    log &&
    (await readRecentGap(log, dataDir)
      .catch(() => null)
      .finally(() => log.close()))
  return gap
    ? [createNoteFinding('coverage', `callbacks may have been missed from ${gap.from} to ${gap.to} (${gap.cause}). ${advice}`)]
    : []
}
