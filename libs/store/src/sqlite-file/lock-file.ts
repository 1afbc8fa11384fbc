import { DatabaseSync } from 'node:sqlite'

/**
 * Keeps other processes from a SQLite file that stays open to other threads and to reading tools: an empty database beside it,
 * `{path}-lock`, is held in an exclusive transaction. The operating system releases it when the process ends, however it ends.
 * It is never deleted: another process might be taking the lock on the deleted file at that moment.
 *
 * @returns the lock; disposing of it releases it
 * @throws SQLite's error, for which `isBusy` holds while another one has the lock
 */
export const lockSqliteFile = (path: string): Disposable => holdExclusively(`${path}-lock`, 0)

/**
 * Keeps the other threads of this process from opening a SQLite file while one replaces it; both take this lock, and await nothing while
 * they hold it. SQLite opens a file, its write-ahead log and their shared memory one after another, by name. A thread that gets the old
 * file and the new shared memory truncates that under the writer, and the process dies of SIGBUS.
 *
 * The lock is a database in memory that all threads share (sqlite.org/src/file/src/memdb.c), so it is released when its thread ends.
 *
 * @returns the lock; disposing of it releases it
 * @throws SQLite's error, for which `isBusy` holds, after five seconds of waiting
 */
export const acquireFileSwapLock = (): Disposable => holdExclusively('file:/room-ledger-file-names?vfs=memdb', 5_000)

const holdExclusively = (name: string, timeout: number): Disposable => {
  const holder = new DatabaseSync(name, { timeout })
  try {
    holder.exec('BEGIN EXCLUSIVE')
    return holder
  } catch (error) {
    holder.close()
    throw error
  }
}
