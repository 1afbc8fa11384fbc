import type { DatabaseSync } from 'node:sqlite'

/** Runs `work` in a write transaction. Commits if it returns, and rolls back if it throws. */
export const inTransaction = <Result>(db: DatabaseSync, work: () => Result): Result => {
  db.exec('BEGIN IMMEDIATE')
  try {
    const result = work()
    db.exec('COMMIT')
    return result
  } catch (error) {
    // SQLite may have rolled back already, as it does when the disk is full.
    if (db.isTransaction) {
      db.exec('ROLLBACK')
    }
    throw error
  }
}
