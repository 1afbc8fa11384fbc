import type { DatabaseSync } from 'node:sqlite'
import { readVisibleEventAt, type RawEventLog, type RecordedEvent } from '#store'

/** The last event that has been applied to a read-model database. */
export type LogCheckpoint = Pick<RecordedEvent, 'position' | 'stream' | 'revision' | 'id'>

/** The SQL that creates the checkpoint table, which every read-model database has. */
export const logCheckpointTable =
  'CREATE TABLE checkpoint (position TEXT NOT NULL, stream TEXT NOT NULL, revision INTEGER NOT NULL, event_id TEXT NOT NULL) STRICT;'

/** Returns the last event that was applied to the database, or undefined if no checkpoint has been saved yet. */
export const readLogCheckpoint = (db: DatabaseSync): LogCheckpoint | undefined => {
  const row = db.prepare('SELECT position, stream, revision, event_id AS id FROM checkpoint').get()
  return row && ({ ...row, position: BigInt(String(row['position'])) } as LogCheckpoint)
}

/** Creates a function that saves the checkpoint. Call it in the same transaction that writes the rows. */
export const createLogCheckpointWriter = (db: DatabaseSync): ((checkpoint: LogCheckpoint) => void) => {
  const deleteCheckpoint = db.prepare('DELETE FROM checkpoint')
  const insertCheckpoint = db.prepare('INSERT INTO checkpoint (position, stream, revision, event_id) VALUES (?, ?, ?, ?)')
  return ({ position, stream, revision, id }) => {
    deleteCheckpoint.run()
    insertCheckpoint.run(String(position), stream, revision, id)
  }
}

/** Removes the name of a rewritten stream, which may identify a person. The next event that is applied completes the checkpoint again. */
export const forgetCheckpointStream = (db: DatabaseSync, streams: readonly string[]): void => {
  db.prepare("UPDATE checkpoint SET stream = '', event_id = '' WHERE stream IN (SELECT value FROM json_each(?))").run(
    JSON.stringify(streams),
  )
}

/**
 * Checks that the file was built from this store, by looking up the checkpoint's event. Comparing positions is not enough: a restored
 * backup or a different ledger may have a longer log and still lack that event.
 * @throws StoreUnavailableError
 */
export const isBuiltFromStore = async (store: RawEventLog, db: DatabaseSync): Promise<boolean> => {
  const checkpoint = readLogCheckpoint(db)
  if (!checkpoint) {
    return true
  }
  const { stream, revision, id, position } = checkpoint
  const event = stream === '' ? undefined : await readVisibleEventAt(store, stream, revision)
  // The server no longer returns this event when its stream is read. Searching the whole log would delay startup, so check only that the
  // log has reached the checkpoint's position.
  if (event === 'hidden') {
    return (await store.head()) >= position
  }
  return event?.id === id && event.position === position
}
