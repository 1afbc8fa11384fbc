import { existsSync } from 'node:fs'
import { getRetentionCutoff, previewRetention, type RetentionPreview } from '#ledger'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { logger } from '../common/logger.js'
import { formatCount } from '../common/run-command.js'
import { createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

/** The time limit for finding expired data. The search reads every stored callback, so it can be slow on a large ledger. */
const searchTimeoutMs = 10_000

const describeNextRun = (preview: RetentionPreview, emptiesAll: boolean, atLeast: string): string | undefined => {
  const { rooms, lives, unusedRoomIds, callbacks } = preview
  const events = rooms.events + (emptiesAll ? lives.events + unusedRoomIds.events + callbacks : 0)
  const unused = unusedRoomIds.count > 0 ? `, ${formatCount(unusedRoomIds.count, 'room ID')} without a broadcast` : ''
  const otherData = emptiesAll
    ? `${unused}, ${formatCount(lives.count, 'broadcast')} with a room ID that is still in use, and ${formatCount(callbacks, 'stored callback')}`
    : ''
  return events === 0
    ? undefined
    : `the next run will permanently empty ${atLeast}${formatCount(events, 'event')}: ${formatCount(rooms.count, 'room')}${otherData}`
}

/**
 * Reports how much the next retention run will empty, and the old data that it will leave. This check is read-only, so it is safe while the
 * service is running.
 */
export const checkRetention = async ({
  eventStore,
  retentionDays,
  retentionScope,
  isRetentionScopeSet,
}: Pick<Settings, 'eventStore' | 'retentionDays' | 'retentionScope' | 'isRetentionScopeSet'>): Promise<readonly DoctorFinding[]> => {
  if (retentionDays === 0) {
    return isRetentionScopeSet && retentionScope === 'all'
      ? [createNoteFinding('retention', 'RETENTION_SCOPE=all has no effect until you set RETENTION_DAYS')]
      : []
  }
  const period = formatCount(retentionDays, 'day')
  if (eventStore.kind === 'sqlite' && !existsSync(eventStore.path)) {
    return []
  }
  try {
    const log = await openEventLog(eventStore, logger)
    const timeout = AbortSignal.timeout(searchTimeoutMs)
    const cutoff = getRetentionCutoff(new Date().toISOString(), retentionDays)
    const preview = await previewRetention(log, cutoff, timeout).finally(() => log.close())
    const { lives, callbacks, heldRooms } = preview
    const atLeast = timeout.aborted ? 'at least ' : ''
    const nextRun = describeNextRun(preview, retentionScope === 'all', atLeast)
    const notes = nextRun === undefined ? [] : [nextRun]
    if (retentionScope !== 'all' && lives.count + callbacks > 0) {
      const oldData = `${atLeast}${formatCount(lives.count, 'broadcast')} (with a room ID that is still in use) and ${formatCount(callbacks, 'stored callback')}`
      notes.push(`${oldData} are older than ${period} but still have their content. To delete it, set RETENTION_SCOPE=all`)
    }
    if (heldRooms > 0) {
      notes.push(`legal holds keep the old data of ${atLeast}${formatCount(heldRooms, 'room')}`)
    }
    if (notes.length > 0) {
      return notes.map((note) => createNoteFinding('retention', note))
    }
    return timeout.aborted
      ? [createSkippedFinding('retention', 'the log is too long to count what the next run will empty')]
      : [
          createOkFinding(
            'retention',
            `no broadcast or stored callback outlives the retention period of ${period}, so the next run will empty 0 events`,
          ),
        ]
  } catch (error) {
    return [createSkippedFinding('retention', `not checked, because the store could not be read: ${(error as Error).message}`)]
  }
}
