import type { DatabaseSync } from 'node:sqlite'
import type { EventLog, RecordedEvent } from '#store'

/** The last event that the rows of a derived file stand for. */
export type LogCheckpoint = Pick<RecordedEvent, 'position' | 'stream' | 'revision' | 'id'>

/** SQL of the table that holds it, in every derived file. */
export const logCheckpointTable =
  'CREATE TABLE checkpoint (position TEXT NOT NULL, stream TEXT NOT NULL, revision INTEGER NOT NULL, event_id TEXT NOT NULL) STRICT;'

/** @returns undefined while no event has been taken in. */
export const readLogCheckpoint = (db: DatabaseSync): LogCheckpoint | undefined => {
  const row = db.prepare('SELECT position, stream, revision, event_id AS id FROM checkpoint').get()
  return row && ({ ...row, position: BigInt(String(row['position'])) } as LogCheckpoint)
}

/** Prepares the write of the checkpoint, which belongs into the transaction that writes the rows. */
export const createLogCheckpointWriter = (db: DatabaseSync): ((checkpoint: LogCheckpoint) => void) => {
  const drop = db.prepare('DELETE FROM checkpoint')
  const put = db.prepare('INSERT INTO checkpoint VALUES (?, ?, ?, ?)')
  return ({ position, stream, revision, id }) => {
    drop.run()
    put.run(String(position), stream, revision, id)
  }
}

/**
 * Whether the rows were computed from this store. A restored backup, or another ledger under the same settings, lacks that
 * very event, though its log may be longer.
 *
 * @throws StoreUnavailable
 */
export const isBuiltFromStore = async (store: EventLog, db: DatabaseSync): Promise<boolean> => {
  const checkpoint = readLogCheckpoint(db)
  if (!checkpoint) {
    return true
  }
  const { stream, revision, id, position } = checkpoint
  for await (const event of store.readStream(stream, { from: revision, limit: 1 })) {
    return event.id === id && event.position === position
  }
  return false
}
