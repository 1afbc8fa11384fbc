import { existsSync, mkdirSync, realpathSync, renameSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { maxRestoreReasonBytes, readRegisteredSigningKeys, type NoteVerifier, type RestoreRecord } from '#audit'
import { readLedgerIdentity } from '#ledger'
import { checkDirectoryWritable, findVendorAppMismatch, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { createVerifiedCopy, getStagedRestorePath, removeStagedRestore, syncDirectory } from '#store/sqlite'
import { assertFreeSpace, isSqliteBusyError, lockSqliteFile } from '#store/sqlite-file'
import { formatCount, print, UserError } from '../run-command.js'
import { readLedgerFile } from '../stores.js'
import { getBackupFiles, transferDirectoryOwnership, loadSqliteSettings } from './backup-directory.js'
import { measureLedgerFile } from './copy-space.js'
import { chooseOldDataDestination, moveDataAside } from './move-aside.js'
import { prepareRestoredLedger } from './prepare-restored-ledger.js'
import { checkSigningKey, copySigningKey } from './signing-key.js'

interface RestoreOptions {
  readonly reason?: string
  readonly moveTo?: string
}

/**
 * Runs `room-ledger restore`. It copies and verifies the backup before touching the existing data, so a bad backup leaves that data intact.
 * @throws UserError
 */
export const restoreLedger = async (directoryArgument: string, { reason, moveTo }: RestoreOptions): Promise<void> => {
  const { settings, ledgerPath: configuredPath } = loadSqliteSettings('restore')
  assertValidReason(reason)
  const directory = resolve(directoryArgument)
  const backup = getBackupFiles(directory)
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
    throw new UserError(`${directory} is not a backup, because it is not a directory. Specify a directory created by room-ledger backup.`)
  }
  if (!existsSync(backup.ledger)) {
    throw new UserError(`${directory} is not a backup: it has no ${basename(backup.ledger)}.`)
  }
  const ledgerFile = prepareLedgerLocation(settings.dataDir, configuredPath, backup.ledger)
  if (realpathSync(backup.ledger) === ledgerFile) {
    throw new UserError(`${directory} contains the ledger itself. Specify a directory created by room-ledger backup.`)
  }

  using _lock = lockLedger(ledgerFile)
  const stagedFile = getStagedRestorePath(ledgerFile)
  using _cleanup = { [Symbol.dispose]: () => removeStagedRestore(ledgerFile) }
  removeStagedRestore(ledgerFile)
  const eventCount = await stageBackup(backup.ledger, stagedFile)
  const ledgerKey = await readLedgerFile(stagedFile, (log) => checkIdentity(log, settings))
  const isKeyReplaced = needsKeyFromBackup(settings.audit.signingKeyFile, backup.key, ledgerKey)
  const { description, restore } = await prepareRestoredLedger(settings, { stagedFile, ledgerFile }, reason).catch((error: Error) => {
    throw new UserError(`Nothing was restored: ${error.message}`, { cause: error })
  })

  // Print this before the old ledger is moved. If a later step is interrupted, a second run has no ledger to compare the backup with.
  print(`${description}\n`)
  const movedTo = moveDataAside(settings, ledgerFile, () => chooseOldDataDestination(settings.dataDir, directory, moveTo), isKeyReplaced)
  if (movedTo !== undefined) {
    print(
      `Moved the existing data to ${movedTo}\nFuture erasures will not remove data from that directory. Delete it when you no longer need it.\n`,
    )
  }
  renameSync(stagedFile, ledgerFile)
  syncDirectory(dirname(ledgerFile))
  if (isKeyReplaced) {
    mkdirSync(dirname(settings.audit.signingKeyFile), { recursive: true, mode: 0o700 })
    copySigningKey(backup.key, settings.audit.signingKeyFile)
  }
  print(`Restored ${formatCount(eventCount, 'event')} to ${ledgerFile}\n${describeNextStep(settings, restore)}\n`)
}

const assertValidReason = (reason: string | undefined): void => {
  if (reason !== undefined && (reason.trim() === '' || /\p{Cc}/u.test(reason) || Buffer.byteLength(reason) > maxRestoreReasonBytes)) {
    throw new UserError(`--reason must be one line of text, with at most ${maxRestoreReasonBytes} bytes.`)
  }
}

/** Creates any missing data directories. Returns the ledger's path with symbolic links resolved, because the service locks that path. */
const prepareLedgerLocation = (dataDir: string, ledgerPath: string, backupLedger: string): string => {
  for (const directory of [dataDir, dirname(ledgerPath)]) {
    const problem = checkDirectoryWritable(directory)
    if (problem !== undefined) {
      throw new UserError(`Nothing was restored: ${problem}`)
    }
    if (!existsSync(directory)) {
      mkdirSync(resolve(directory, '..'), { recursive: true })
      mkdirSync(directory, { mode: 0o700 })
      // The directory did not exist, so its previous owner is unknown. Assume that the service runs as the user who owns the backup.
      transferDirectoryOwnership(directory, statSync(backupLedger))
    }
  }
  return existsSync(ledgerPath) ? realpathSync(ledgerPath) : join(realpathSync(dirname(ledgerPath)), basename(ledgerPath))
}

/** @returns the number of events in the backup */
const stageBackup = async (backupFile: string, stagedFile: string): Promise<number> => {
  try {
    assertFreeSpace(dirname(stagedFile), measureLedgerFile(backupFile))
    return await createVerifiedCopy(backupFile, stagedFile)
  } catch (error) {
    throw new UserError(`Nothing was restored, because ${backupFile} could not be copied and verified: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

const lockLedger = (ledgerFile: string): Disposable => {
  try {
    return lockSqliteFile(ledgerFile)
  } catch (error) {
    throw isSqliteBusyError(error)
      ? new UserError(`${ledgerFile} is in use by another process. Stop the service first.`, { cause: error })
      : error
  }
}

/**
 * Checks that the backup matches the current settings, so that the service can start after the restore.
 * @returns the key that signs the backup's checkpoints
 */
const checkIdentity = async (log: EventLog, settings: Settings): Promise<NoteVerifier | undefined> => {
  const identity = await readLedgerIdentity(log)
  const mismatch = identity && findVendorAppMismatch(identity, settings)
  if (mismatch) {
    throw new UserError(`Nothing was restored, because the backup does not match the settings: ${mismatch.variable} ${mismatch.message}`)
  }
  const key = (await readRegisteredSigningKeys(log)).at(-1)?.verifier
  if (key && key.name !== settings.ledgerOrigin) {
    throw new UserError(`Nothing was restored: LEDGER_ORIGIN is ${settings.ledgerOrigin}, but the backup's checkpoints use ${key.name}.`)
  }
  return key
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

const describeNextStep = ({ audit }: Settings, restore: RestoreRecord | undefined): string => {
  if (restore) {
    const loss = restore.checkpoint
      ? ` The log is no longer consistent with the signed checkpoint of ${restore.checkpoint.size} events.`
      : ''
    return `Recorded restore ${restore.number} in the audit log.${loss}`
  }
  return audit.checkpointSink === undefined
    ? 'The restore is not recorded in the audit log. To record it, run this command again with --reason before you start the service.'
    : 'If the sink has a later checkpoint, signing stops until you acknowledge the restore with POST /v1/audit/restores.'
}
