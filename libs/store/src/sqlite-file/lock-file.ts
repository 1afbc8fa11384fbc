import { DatabaseSync } from 'node:sqlite'

/**
 * Locks other instances out of a SQLite file, while other threads and read-only tools can still open it.
 *
 * The lock is an exclusive transaction on an empty database named `{path}-lock`, so the operating system releases it even if the process
 * crashes. The lock file is never deleted, because another process could be locking it at that moment and would end up holding a lock on a
 * deleted file.
 *
 * @returns The lock. Dispose of it to release it.
 * @throws a SQLite error that satisfies `isSqliteBusyError`, if the file is already locked
 */
export const lockSqliteFile = (path: string): Disposable => acquireExclusiveLock(`${path}-lock`, 0)

/**
 * Prevents one thread from opening a SQLite file while another thread of this process replaces it. Both threads must acquire this lock, and
 * must not await anything while they hold it.
 *
 * SQLite opens the database, its write-ahead log, and its shared memory file one after another, by name. Without the lock, a thread could
 * open the old database together with the new shared memory file. It would then truncate that file while the writer is using it, and the
 * process would crash with SIGBUS.
 *
 * The lock is an in-memory database that all threads share (sqlite.org/src/file/src/memdb.c), so it is released when its thread exits.
 *
 * @returns The lock. Dispose of it to release it.
 * @throws a SQLite error that satisfies `isSqliteBusyError`, after waiting five seconds
 */
export const acquireFileSwapLock = (): Disposable => acquireExclusiveLock('file:/room-ledger-file-names?vfs=memdb', 5_000)

const acquireExclusiveLock = (location: string, timeoutMs: number): Disposable => {
  const db = new DatabaseSync(location, { timeout: timeoutMs })
  try {
    db.exec('BEGIN EXCLUSIVE')
    return db
  } catch (error) {
    db.close()
    throw error
  }
}
