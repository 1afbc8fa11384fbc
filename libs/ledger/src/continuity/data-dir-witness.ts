import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'
import { isStoredLeaf } from '#audit'
import { readVisibleEventAt, StreamAccessDeniedError, type EventLog, type RecordedEvent } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
import { CoverageReader } from '../coverage/coverage-log.js'
import { readInstanceFile } from '../coverage/instance-file.js'
import { wasRestoredSinceLastRun } from './restore-progress.js'
import type { Testimony, Witness } from './witness.js'

export type EventReference = Pick<RecordedEvent, 'stream' | 'revision' | 'id' | 'position'>

/**
 * Reports that the store has returned to an earlier state while the instance in `dataDir` was stopped. Ask it before the read models are
 * rebuilt or deleted, and before the instance reports, because without a checkpoint sink, they are the only evidence. It keeps its
 * first answer.
 */
export const createDataDirWitness = (log: EventLog, dataDir: string): Witness => {
  let testimony: Testimony | undefined
  return async () => (testimony ??= await compareWithDataDir(log, dataDir))
}

const compareWithDataDir = async (log: EventLog, dataDir: string): Promise<Testimony> => {
  // Prefer the last event that this instance saw, because a coverage report can be lost without any legal hold being lost. An erasure that
  // changes events in place would look like a loss, though.
  const lastSeen = log.keepsOriginals ? readLastSeenEvent(dataDir) : undefined
  const lossId = await (lastSeen ? findLostEvent(log, dataDir, lastSeen) : findLostReport(log, dataDir))
  return lossId === undefined || (await wasRestoredSinceLastRun(log, dataDir)) ? 'intact' : { lossId }
}

/** Returns undefined if the Merkle tree in `DATA_DIR` is missing or unreadable. */
const readMerkleTreeFile = <Result>(dataDir: string, read: (db: DatabaseSync) => Result): Result | undefined => {
  const path = join(dataDir, 'derived', 'audit.db')
  const url = pathToFileURL(path)
  // Even a read-only connection would leave a write-ahead log next to a closed database.
  if (!existsSync(`${path}-wal`)) {
    url.searchParams.set('immutable', '1')
  }
  try {
    using db = new DatabaseSync(url, { readOnly: true })
    return read(db)
  } catch {
    return undefined
  }
}

/** Returns the last event in the Merkle tree in `DATA_DIR`, or undefined if that file is missing, empty, or unreadable. */
export const readLastSeenEvent = (dataDir: string): EventReference | undefined =>
  readMerkleTreeFile(dataDir, (db) => {
    const row = db.prepare('SELECT stream, revision, event_id AS id, position FROM checkpoint').get()
    return row && ({ ...row, position: BigInt(String(row['position'])) } as EventReference)
  })

/** Returns an ID for the loss if the store lacks the event. */
const findLostEvent = async (log: EventLog, dataDir: string, lastSeen: EventReference): Promise<string | undefined> => {
  // A rewrite changes an event's ID and stream, which is no loss.
  await log.syncRewrites()
  if (log.isMasked(lastSeen.position)) {
    return undefined
  }
  const event = await readVisibleEventAt(log.raw, lastSeen.stream, lastSeen.revision)
  if (event === 'hidden') {
    return undefined
  }
  // A migration gives the event another position. So does an import of the lost callback, which has the same ID but another leaf.
  const isSameEvent =
    event?.id === lastSeen.id &&
    (event.position === lastSeen.position || (readMerkleTreeFile(dataDir, (db) => isStoredLeaf(db, event)) ?? true))
  return isSameEvent ? undefined : `position ${lastSeen.position}`
}

/** Returns an ID for the loss if the store lacks this instance's last coverage report, and no later restore or pause accounts for that. */
const findLostReport = async (log: EventLog, dataDir: string): Promise<string | undefined> => {
  const lastReport = readInstanceFile(dataDir)?.lastReport
  if (!lastReport) {
    return undefined
  }
  const reader = new CoverageReader(log, Date.now)
  await reader.refresh().catch((error: unknown) => {
    // A damaged or denied coverage stream must not keep the service from recording.
    if (log.isShared && !(error instanceof StreamAccessDeniedError)) {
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
