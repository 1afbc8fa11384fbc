import { existsSync, mkdirSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { NoteVerifier } from '#audit'
import { createDirectoryDurably, syncDirectory } from '#files'
import { checkDirectoryWritable, type Settings } from '#platform/settings'
import { createVerifiedCopy } from '#store/sqlite'
import { assertFreeSpace, isSqliteBusyError, lockSqliteFile } from '#store/sqlite-file'
import { UserError } from '../common/run-command.js'
import { readLedgerFile } from '../common/stores.js'
import { getBackupFiles, transferDirectoryOwnership } from '../backup/backup-directory.js'
import { checkIdentity } from '../backup/check-backup.js'
import { measureLedgerFile } from '../backup/copy-space.js'
import { checkSigningKey } from '../backup/signing-key.js'

export interface RestoreRequest {
  /** The backup's directory. */
  readonly directory: string
  readonly reason: string | undefined
  readonly moveTo: string | undefined
}

/** Creates a data directory if it is missing. @throws UserError */
export const prepareDataDirectory = (directory: string, backupLedger: string): void => {
  const problem = checkDirectoryWritable(directory)
  if (problem !== undefined) {
    throw new UserError(`Nothing was restored: ${problem}`)
  }
  if (!existsSync(directory)) {
    createDirectoryDurably(resolve(directory, '..'))
    mkdirSync(directory, { mode: 0o700 })
    syncDirectory(resolve(directory, '..'))
    // The directory did not exist, so its previous owner is unknown. Assume that the service runs as the user who owns the backup.
    transferDirectoryOwnership(directory, statSync(backupLedger))
  }
}

/** @throws UserError with the remedy if another process has the lock */
export const lockForRestore = (path: string, remedy: string): Disposable => {
  try {
    return lockSqliteFile(path)
  } catch (error) {
    throw isSqliteBusyError(error) ? new UserError(`${path} is in use by another process. ${remedy}`, { cause: error }) : error
  }
}

/**
 * Copies a backup to the file in which the restored ledger is prepared, and checks that the service can start with it.
 * @throws UserError
 */
export const stageBackup = async (
  settings: Settings,
  directory: string,
  stagedFile: string,
): Promise<{ readonly eventCount: number; readonly isKeyReplaced: boolean }> => {
  const backup = getBackupFiles(directory)
  const eventCount = await copyBackup(backup.ledger, stagedFile)
  const ledgerKey = await readLedgerFile(stagedFile, (log) => checkIdentity(log, settings))
  return { eventCount, isKeyReplaced: needsKeyFromBackup(settings.audit.signingKeyFile, backup.key, ledgerKey) }
}

/** @returns the number of events in the backup */
const copyBackup = async (backupFile: string, stagedFile: string): Promise<number> => {
  try {
    assertFreeSpace(dirname(stagedFile), measureLedgerFile(backupFile))
    return await createVerifiedCopy(backupFile, stagedFile)
  } catch (error) {
    throw new UserError(`Nothing was restored, because ${backupFile} could not be copied and verified: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

/**
 * Returns true if the signing key must be restored too. The current key is kept if it is valid for the backup, so that a restore does not
 * undo a key rotation.
 */
const needsKeyFromBackup = (keyFile: string, backupKeyFile: string, ledgerKey: NoteVerifier | undefined): boolean => {
  if (checkSigningKey(keyFile, ledgerKey) === undefined) {
    return false
  }
  const keyProblem = checkSigningKey(backupKeyFile, ledgerKey)
  if (keyProblem !== undefined) {
    throw new UserError(`Nothing was restored: ${backupKeyFile} ${keyProblem}.`)
  }
  const accessProblem = checkDirectoryWritable(dirname(keyFile))
  if (accessProblem !== undefined) {
    throw new UserError(
      `Nothing was restored: ${accessProblem}. Copy ${backupKeyFile} to the path in AUDIT_SIGNING_KEY_FILE, then try again.`,
    )
  }
  return true
}
