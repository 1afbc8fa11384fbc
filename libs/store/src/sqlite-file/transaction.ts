import type { DatabaseSync } from 'node:sqlite'

/** Runs `work` in a write transaction. Commits if it returns, and rolls back if it throws. Transactions can be nested. */
export const inTransaction = <Result>(db: DatabaseSync, work: () => Result): Result => {
  const isNested = db.isTransaction
  db.exec(isNested ? 'SAVEPOINT nested' : 'BEGIN IMMEDIATE')
  try {
    const result = work()
    db.exec(isNested ? 'RELEASE nested' : 'COMMIT')
    return result
  } catch (error) {
    // SQLite may have rolled back already, as it does when the disk is full.
    if (db.isTransaction) {
      db.exec(isNested ? 'ROLLBACK TO nested; RELEASE nested' : 'ROLLBACK')
    }
    throw error
  }
}
