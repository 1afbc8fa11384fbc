/**
 * Compaction replaces the store's file with a copy. A connection that is already open stays on the old file and would never see another
 * event, so the old file is changed to make every query on it fail.
 */
import type { DatabaseSync } from 'node:sqlite'

/** SQLite quotes this table name in the error that a query on the old file gets. */
const missingTable = 'the file was replaced after an erasure or by retention, so reopen it'

/** @param db a connection to the old file. The file and its write-ahead log must already be unlinked, so that nothing durable changes. */
export const markFileAsReplaced = (db: DatabaseSync): void =>
  db.exec(`BEGIN; ALTER TABLE events RENAME TO replaced; CREATE VIEW events AS SELECT * FROM "${missingTable}"; COMMIT`)

export const isFileReplacedError = (error: unknown): boolean => error instanceof Error && error.message.includes(missingTable)
