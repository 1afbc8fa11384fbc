import { hash } from 'node:crypto'
import { existsSync, readdirSync, realpathSync, renameSync, rmSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { readRegisteredSigningKeys } from '#audit'
import { createDirectoryDurably, syncDirectory } from '#files'
import { writeLastBackupTime } from '#ledger/checklist'
import { listUndrainedInstances } from '#ledger/restore'
import { checkDirectoryWritable, type Settings } from '#platform/settings'
import { ledgerStreamName, readFirstOwnEvent, StreamAccessDeniedError, type EventLog } from '#store'
import { describeBacklog, tryReadBacklog } from '../common/local-inbox.js'
import { formatCount, getErrorCode, print, printError, UserError } from '../common/run-command.js'
import { loadServeSettings } from '../common/settings.js'
import { readLedgerFile } from '../common/stores.js'
import { createPrivateDirectory, getBackupFiles, transferDirectoryOwnership } from './backup-directory.js'
import { addToSeries, deleteOldBackups, getDatedDirectory, parseKeepCount, removeInterruptedDatedBackups } from './backup-series.js'
import { openBackupSource, type BackupSource } from './backup-source.js'
import { findCheckpointConflict } from './check-backup.js'
import { getPartialCopyPath, lockBackup, removeInterruptedBackup } from './partial-backup.js'
import { checkSigningKey, copySigningKey } from './signing-key.js'

interface WrittenBackup {
  readonly eventCount: number
  readonly ledgerId: string
  /** False if the ledger conflicts with its checkpoints. The backup is still useful as evidence. */
  readonly isConsistent: boolean
}

/**
 * Runs `room-ledger backup`. The service can keep running.
 * @throws UserError
 */
export const backUpLedger = async (directoryArgument: string, { keep }: { readonly keep?: string }): Promise<void> => {
  const keepCount = keep === undefined ? undefined : parseKeepCount(keep)
  const settings = loadServeSettings()
  await using source = await openBackupSource(settings)
  const directory = resolve(directoryArgument)
  const startedAt = new Date()
  // A callback that leaves the inbox during the copy is not in the backup either, so count them first.
  const backlog = tryReadBacklog(settings.dataDir)
  if (keepCount === undefined) {
    await createBackup(settings, source, directory)
  } else {
    await createDatedBackup(settings, source, directory, keepCount)
  }
  await recordBackupTime(settings, source, startedAt)
  if (typeof backlog === 'string') {
    printError(`Warning: the backup may lack callbacks. ${backlog}`)
  } else if (backlog.waiting > 0) {
    printError(`Warning: the backup lacks ${describeBacklog(backlog)}. Back up again once the service has recorded the backlog.`)
  }
  if (existsSync(settings.dataDir) && (realpathSync(directory) + sep).startsWith(realpathSync(settings.dataDir) + sep)) {
    printError(
      'Warning: the backup is inside DATA_DIR. Move it elsewhere, so that it is not lost along with the ledger. Erasures do not remove data from backups.',
    )
  }
}

const recordBackupTime = async ({ dataDir }: Settings, source: BackupSource, startedAt: Date): Promise<void> => {
  await source.announce?.(startedAt).catch((error: Error) => {
    printError(`Warning: the other instances will not know of this backup: ${describeAnnouncementFailure(error)}`)
  })
  try {
    await writeLastBackupTime(dataDir, startedAt)
  } catch (error) {
    if (!source.announce) {
      printError(
        `Warning: doctor and the metrics will not know of this backup, because DATA_DIR cannot be written (${getErrorCode(error)}).`,
      )
    }
  }
}

/** The store's own message suggests a wrong password, but the backup has just been read with that password. */
const describeAnnouncementFailure = (error: Error): string =>
  error instanceof StreamAccessDeniedError
    ? 'the user in EVENT_STORE_URL may not write to the ledger. The backup itself is complete.'
    : error.message

const warnAboutOtherInboxes = async (backup: EventLog, dataDir: string, takenAt: number): Promise<void> => {
  for (const { name, since } of await listUndrainedInstances(backup, dataDir, takenAt)) {
    printError(`Warning: the backup may lack callbacks that have been waiting in the inbox of the instance ${name} since ${since}.`)
  }
}

const createDatedBackup = async (settings: Settings, source: BackupSource, parent: string, keepCount: number): Promise<void> => {
  const problem = checkDirectoryWritable(parent)
  if (problem !== undefined) {
    throw new UserError(`No backup was written: ${problem}`)
  }
  if (createDirectoryDurably(parent)) {
    transferDirectoryOwnership(parent, source.owner)
  }
  // Two runs at once could prune each other's backups.
  using _lock = lockBackup(parent)
  removeInterruptedDatedBackups(parent)
  const directory = getDatedDirectory(parent, new Date())
  const { ledgerId, isConsistent } = await createBackup(settings, source, directory)
  const olderBackups = addToSeries(directory, ledgerId)
  transferDirectoryOwnership(directory, source.owner)
  syncDirectory(parent)
  if (isConsistent) {
    deleteOldBackups(olderBackups.slice(keepCount - 1))
  } else {
    printError('Warning: no old backup was deleted, because you may need one to repair the ledger.')
  }
}

/** Leaves either a complete backup or nothing. */
const createBackup = async (settings: Settings, source: BackupSource, directory: string): Promise<WrittenBackup> => {
  const isNewDirectory = !existsSync(directory)
  removeInterruptedBackup(directory)
  createPrivateDirectory(directory)
  try {
    const backup = await writeBackup(settings, source, directory)
    syncDirectory(directory)
    transferDirectoryOwnership(directory, source.owner)
    print(`Backed up and verified ${formatCount(backup.eventCount, 'event')} and the signing key in ${directory}\n`)
    print('The backup contains personal data and the private key. Copy it to a safe place on another machine.\n')
    return backup
  } catch (error) {
    const leftovers = isNewDirectory ? [directory] : readdirSync(directory).map((name) => join(directory, name))
    for (const path of leftovers) {
      rmSync(path, { recursive: true, force: true })
    }
    throw new UserError(`No backup was written. ${(error as Error).message}`, { cause: error })
  }
}

const writeBackup = async ({ dataDir, audit, eventStore }: Settings, source: BackupSource, directory: string): Promise<WrittenBackup> => {
  using _lock = lockBackup(directory)
  const keyFile = audit.signingKeyFile
  const backup = getBackupFiles(directory)
  // Write to a temporary name and rename the file at the end, so that an interrupted backup cannot be mistaken for a complete backup.
  const partialCopy = getPartialCopyPath(directory)
  const takenAt = Date.now()
  const eventCount = await source.copyTo(partialCopy)
  const inspection = await readLedgerFile(partialCopy, async (log) => {
    const keyProblem = checkSigningKey(keyFile, (await readRegisteredSigningKeys(log)).at(-1)?.verifier)
    if (keyProblem !== undefined) {
      throw new UserError(`AUDIT_SIGNING_KEY_FILE: ${keyFile} ${keyProblem}`)
    }
    const problem = await findCheckpointConflict(log)
    if (problem !== undefined) {
      printError(`Warning: ${problem}.`)
    }
    if (eventStore.kind === 'eventstoredb') {
      await warnAboutOtherInboxes(log, dataDir, takenAt)
    }
    return {
      isConsistent: problem === undefined,
      ledgerId: hash('sha256', `backup series ${(await readFirstOwnEvent(log, ledgerStreamName))?.id}`),
    }
  })
  copySigningKey(keyFile, backup.key)
  renameSync(partialCopy, backup.ledger)
  return { eventCount, ...inspection }
}
