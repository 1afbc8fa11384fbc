import { existsSync, readdirSync, readFileSync, rmSync, statfsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isSqliteBusyError, lockSqliteFile } from '#store/sqlite-file'
import { UserError } from '../run-command.js'
import { getBackupFiles } from './backup-directory.js'

const partialFileName = /^room-ledger\.db\.part/
/** A backup writes these files before it completes. */
const earlyFileName = /^(\.gitignore|audit-key\.pem(\.rotation)?)$/

/** The space to leave for new events if the backup shares the ledger's disk. */
const reservedBytes = 64 * 2 ** 20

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

/** Empties a directory that has nothing but the leftovers of an interrupted backup. */
export const removeInterruptedBackup = (directory: string): void => {
  const names = existsSync(directory) && statSync(directory).isDirectory() ? readdirSync(directory) : []
  const hasOnlyOwnIgnoreFile = names.join() === '.gitignore' && readFileSync(join(directory, '.gitignore'), 'utf8') === '*\n'
  const wasInterrupted = hasOnlyOwnIgnoreFile || names.some((name) => partialFileName.test(name))
  if (wasInterrupted && names.every((name) => partialFileName.test(name) || earlyFileName.test(name))) {
    using _lock = lockBackup(directory)
    for (const name of names.filter((other) => !other.includes('.part-lock'))) {
      rmSync(join(directory, name), { force: true })
    }
  }
}

/** @throws UserError if the copy would not fit, or would fill the disk that the service writes to */
export const assertSpaceForBackup = (ledgerFile: string, directory: string): void => {
  const { size, dev } = statSync(ledgerFile)
  const logSize = statSync(`${ledgerFile}-wal`, { throwIfNoEntry: false })?.size ?? 0
  const neededBytes = size + logSize + (dev === statSync(directory).dev ? Math.min(size, reservedBytes) : 0)
  const { bavail, bsize, blocks } = statfsSync(directory)
  // A file system that reports no blocks does not know its size.
  if (blocks > 0 && bavail * bsize < neededBytes) {
    const [neededMb, freeMb] = [Math.ceil(neededBytes / 1e6), Math.floor((bavail * bsize) / 1e6)]
    throw new UserError(`It needs ${neededMb} MB of free space, but ${directory} has ${freeMb} MB. Choose a directory on another disk.`)
  }
}
