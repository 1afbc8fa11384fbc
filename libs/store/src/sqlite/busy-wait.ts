import type { DatabaseSync } from 'node:sqlite'
import { setTimeout as delay } from 'node:timers/promises'
import { isSqliteBusyError } from '#store/sqlite-file'

/** How long SQLite itself waits for a lock. That blocks the event loop, so appends do not use it. */
export const busyTimeoutMs = 100
const retryIntervalMs = 20
const maxAttempts = 25

/** Runs a write that fails at once if another program holds the write lock. */
export const withoutBusyWait = <Result>(db: DatabaseSync, write: () => Result): Result => {
  db.exec('PRAGMA busy_timeout = 0')
  try {
    return write()
  } finally {
    db.exec(`PRAGMA busy_timeout = ${busyTimeoutMs}`)
  }
}

/** Retries a write for about half a second while another program holds the write lock. Other work continues in the meantime. */
export const retryWhileBusy = async <Result>(write: () => Promise<Result>): Promise<Result> => {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await write()
    } catch (error) {
      if (attempt === maxAttempts || !isSqliteBusyError((error as Error).cause)) {
        throw error
      }
    }
    await delay(retryIntervalMs)
  }
}
