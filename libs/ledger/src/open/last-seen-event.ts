import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'
import { readVisibleEventAt, StreamAccessDeniedError, type EventLog, type RecordedEvent } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
import { CoverageReader } from '../coverage/coverage-log.js'
import { readInstanceFile } from '../coverage/instance-file.js'
import { pauseAfterLoss } from '../common/retention-pause.js'
import type { OpenedStore } from './open-store.js'
import { wasRestoredSinceLastRun } from './restore-progress.js'

export type EventReference = Pick<RecordedEvent, 'stream' | 'revision' | 'id' | 'position'>

/** Returns the last event in the Merkle tree in `DATA_DIR`, or undefined if that file is missing, empty, or unreadable. */
export const readLastSeenEvent = (dataDir: string): EventReference | undefined => {
  const path = join(dataDir, 'derived', 'audit.db')
  const url = pathToFileURL(path)
  // Even a read-only connection would leave a write-ahead log next to a closed database.
  if (!existsSync(`${path}-wal`)) {
    url.searchParams.set('immutable', '1')
  }
  try {
    using db = new DatabaseSync(url, { readOnly: true })
    const row = db.prepare('SELECT stream, revision, event_id AS id, position FROM checkpoint').get()
    return row && ({ ...row, position: BigInt(String(row['position'])) } as EventReference)
  } catch {
    return undefined
  }
}

/**
 * Pauses everything irreversible if the store returned to an earlier state while this instance was stopped. Call it before the read models are rebuilt
 * and the instance reports, because without a checkpoint sink, `DATA_DIR` has the only evidence.
 */
export const pauseIfEventsLost = async (opened: Pick<OpenedStore, 'store' | 'maskedEvents'>, dataDir: string): Promise<void> => {
  const { store } = opened
  // Prefer the last event that this instance saw, because a coverage report can be lost without any legal hold being lost. On SQLite, use
  // the report, because an erasure changes events in place, which would look like a loss.
  const lastSeen = store.engine === 'eventstoredb' ? readLastSeenEvent(dataDir) : undefined
  const lossId = await (lastSeen ? findLostEvent(opened, lastSeen) : findLostReport(store, dataDir))
  if (lossId !== undefined && !(await wasRestoredSinceLastRun(store, dataDir))) {
    await pauseAfterLoss(store, { cause: 'events-lost', lossId }, () => new Date().toISOString())
  }
}

/** Returns an ID for the loss if the store lacks the event. */
const findLostEvent = async (
  { store, maskedEvents }: Pick<OpenedStore, 'store' | 'maskedEvents'>,
  lastSeen: EventReference,
): Promise<string | undefined> => {
  // A rewrite changes an event's ID and stream, and a migration changes its position. Neither is a loss.
  if (maskedEvents?.has(lastSeen.position)) {
    return undefined
  }
  const event = await readVisibleEventAt(store.raw, lastSeen.stream, lastSeen.revision)
  return event === 'hidden' || event?.id === lastSeen.id ? undefined : `position ${lastSeen.position}`
}

/** Returns an ID for the loss if the store lacks this instance's last coverage report, and no later restore or pause accounts for that. */
export const findLostReport = async (log: EventLog, dataDir: string): Promise<string | undefined> => {
  const lastReport = readInstanceFile(dataDir)?.lastReport
  if (!lastReport) {
    return undefined
  }
  const reader = new CoverageReader(log, Date.now)
  await reader.refresh().catch((error: unknown) => {
    // A damaged or denied coverage stream must not keep the service from recording.
    if (log.engine === 'eventstoredb' && !(error instanceof StreamAccessDeniedError)) {
      throw error
    }
  })
  const { id, until } = lastReport
  // A ledger without any report is new rather than restored.
  if (reader.runs.length === 0 || reader.hasReport(lastReport)) {
    return undefined
  }
  const mark = await readLastRestoreMark(log)
  // If the report is dated in the future, its clock was wrong. Use the log's order to tell whether the restore came after it.
  const isMarkNewer = mark && (until > Date.now() ? !reader.hasReportAfter(mark.position) : Date.parse(mark.restoredAt) >= until)
  return isMarkNewer ? undefined : `report ${id} ${until}`
}
