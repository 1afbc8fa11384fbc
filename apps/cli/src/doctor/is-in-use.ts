import { existsSync } from 'node:fs'
import { isSqliteBusyError, lockSqliteFile } from '#store/sqlite-file'

/** Checks whether a process holds the lock of a SQLite file. It creates no file. */
export const isInUse = (file: string): boolean => {
  if (!existsSync(`${file}-lock`)) {
    return false
  }
  try {
    lockSqliteFile(file)[Symbol.dispose]()
    return false
  } catch (error) {
    return isSqliteBusyError(error)
  }
}
