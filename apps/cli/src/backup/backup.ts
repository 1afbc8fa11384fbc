import { existsSync, readdirSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { inspectAuditLog, readRegisteredSigningKeys } from '#audit'
import { merkleTreeStreams } from '#ledger'
import { createVerifiedCopy, syncDirectory } from '#store/sqlite'
import { formatCount, print, printError, UserError } from '../run-command.js'
import { checkStoreExists, readLedgerFile } from '../stores.js'
import { createPrivateDirectory, getBackupFiles, transferDirectoryOwnership, loadSqliteSettings } from './backup-directory.js'
import { assertSpaceForBackup, getPartialCopyPath, lockBackup, removeInterruptedBackup } from './partial-backup.js'
import { checkSigningKey, copySigningKey } from './signing-key.js'

/**
 * Runs `room-ledger backup`. It only reads the ledger, so the service can keep running.
 * @throws UserError
 */
export const backUpLedger = async (directoryArgument: string): Promise<void> => {
  const { settings, ledgerPath: ledgerFile } = loadSqliteSettings('backup')
  const storeProblem = checkStoreExists(settings.eventStore)
  if (storeProblem) {
    throw new UserError(storeProblem)
  }
  const directory = resolve(directoryArgument)
  const isNewDirectory = !existsSync(directory)
  removeInterruptedBackup(directory)
  createPrivateDirectory(directory)
  try {
    const eventCount = await writeBackup(ledgerFile, settings.audit.signingKeyFile, directory)
    transferDirectoryOwnership(directory, statSync(ledgerFile))
    print(`Backed up and verified ${formatCount(eventCount, 'event')} and the signing key in ${directory}\n`)
    print('The backup contains personal data and the private key. Copy it to a safe place on another machine.\n')
  } catch (error) {
    const leftovers = isNewDirectory ? [directory] : readdirSync(directory).map((name) => join(directory, name))
    for (const path of leftovers) {
      rmSync(path, { recursive: true, force: true })
    }
    throw new UserError(`No backup was written. ${(error as Error).message}`, { cause: error })
  }
  if (existsSync(settings.dataDir) && realpathSync(directory).startsWith(realpathSync(settings.dataDir) + sep)) {
    printError(
      'Warning: the backup is inside DATA_DIR. Move it elsewhere, so that it is not lost along with the ledger. Erasures do not remove data from backups.',
    )
  }
}

/** @returns the number of events in the backup */
const writeBackup = async (ledgerFile: string, keyFile: string, directory: string): Promise<number> => {
  using _lock = lockBackup(directory)
  assertSpaceForBackup(ledgerFile, directory)
  const backup = getBackupFiles(directory)
  // Write to a temporary name and rename the file at the end, so that an interrupted backup cannot be mistaken for a complete backup.
  const partialCopy = getPartialCopyPath(directory)
  const eventCount = await createVerifiedCopy(ledgerFile, partialCopy)
  await readLedgerFile(partialCopy, async (log) => {
    const keyProblem = checkSigningKey(keyFile, (await readRegisteredSigningKeys(log)).at(-1)?.verifier)
    if (keyProblem !== undefined) {
      throw new UserError(`AUDIT_SIGNING_KEY_FILE: ${keyFile} ${keyProblem}`)
    }
    // If the ledger conflicts with its checkpoints, print a warning and continue. The backup is still useful as evidence.
    const { problem } = await inspectAuditLog(log, merkleTreeStreams)
    if (problem !== undefined) {
      printError(`Warning: ${problem}.`)
    }
  })
  copySigningKey(keyFile, backup.key)
  renameSync(partialCopy, backup.ledger)
  syncDirectory(directory)
  return eventCount
}
