import type { DatabaseSync } from 'node:sqlite'

/** Runs `work` in one transaction that may write: all that it writes is kept, or nothing. */
export const inTransaction = <Result>(db: DatabaseSync, work: () => Result): Result => {
  db.exec('BEGIN IMMEDIATE')
  try {
    const result = work()
    db.exec('COMMIT')
    return result
  } catch (error) {
    // SQLite may have rolled back by itself, as it does when the disk is full.
    if (db.isTransaction) {
      db.exec('ROLLBACK')
    }
    throw error
  }
}
