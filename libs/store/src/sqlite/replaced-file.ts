/**
 * Compaction replaces the store's file with a copy. A connection that is already open keeps reading the old file and would never see new
 * events. This module modifies the old file so that every query for its events fails instead.
 */
import type { DatabaseSync } from 'node:sqlite'

/** The name of a table that does not exist. It serves as an error message, because SQLite quotes it when a query on the old file fails. */
const missingTable = 'the file was replaced after an erasure or by retention, so reopen it'

/**
 * Makes every query for events in the old file fail with a message that says to reopen the file.
 *
 * @param db A connection to the old file. The file and its write-ahead log must already be unlinked, so that this change is not persisted.
 */
export const markFileAsReplaced = (db: DatabaseSync): void =>
  db.exec(`BEGIN; ALTER TABLE events RENAME TO replaced; CREATE VIEW events AS SELECT * FROM "${missingTable}"; COMMIT`)

export const isFileReplacedError = (error: unknown): boolean => error instanceof Error && error.message.includes(missingTable)
