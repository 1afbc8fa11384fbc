import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isSqliteBusyError, lockSqliteFile } from '#store/sqlite-file'
import { UserError } from '../common/run-command.js'
import { getBackupFiles } from './backup-directory.js'

const partialFileName = /^room-ledger\.db\.part/
/** A backup writes these files before it completes. */
const earlyFileName = /^(\.gitignore|audit-key\.pem(\.rotation)?)$/

/** The path is unique, because the process that copies the ledger can outlive a killed command. */
export const getPartialCopyPath = (directory: string): string => `${getBackupFiles(directory).ledger}.part-${process.pid}`

/**
 * Marks a backup as running, so that another command does not take its files for leftovers.
 * @throws UserError if another backup is writing to the directory
 */
export const lockBackup = (directory: string): Disposable => {
  const path = `${getBackupFiles(directory).ledger}.part`
  let lock: Disposable | undefined
  try {
    lock = lockSqliteFile(path)
  } catch (error) {
    // After any other error, continue without a lock. Some network shares do not support one.
    if (isSqliteBusyError(error)) {
      throw new UserError(`Another backup is writing to ${directory}. Wait for it, or choose a new directory.`, { cause: error })
    }
  }
  return {
    [Symbol.dispose]: () => {
      lock?.[Symbol.dispose]()
      rmSync(`${path}-lock`, { force: true })
    },
  }
}

/** Empties a directory that has nothing but the leftovers of an interrupted backup. Returns true if it did. */
export const removeInterruptedBackup = (directory: string): boolean => {
  const names = existsSync(directory) && statSync(directory).isDirectory() ? readdirSync(directory) : []
  // A power failure can leave the file empty.
  const hasOnlyOwnIgnoreFile = names.join() === '.gitignore' && ['*\n', ''].includes(readFileSync(join(directory, '.gitignore'), 'utf8'))
  const wasInterrupted = hasOnlyOwnIgnoreFile || names.some((name) => partialFileName.test(name))
  if (wasInterrupted && names.every((name) => partialFileName.test(name) || earlyFileName.test(name))) {
    using _lock = lockBackup(directory)
    for (const name of names.filter((other) => !other.includes('.part-lock'))) {
      rmSync(join(directory, name), { force: true })
    }
    return true
  }
  return false
}
