import { existsSync, realpathSync, renameSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import type { RestoreRecord } from '#audit'
import { syncDirectory } from '#files'
import { forgetOwnLedger } from '#ledger/open'
import { noteReplacedLedger } from '#ledger/restore'
import type { Settings } from '#platform/settings'
import {
  findSplit,
  findStoreWithStagedRestore,
  getLastPositionFilePath,
  getStagedRestorePath,
  identifyFile,
  isSingleFileStore,
  removeStagedRestore,
} from '#store/sqlite'
import { formatCount, print, UserError } from '../common/run-command.js'
import { getBackupFiles } from '../backup/backup-directory.js'
import {
  chooseOldDataDestination,
  discardDestination,
  finishDestination,
  hasDataToMove,
  isUnfinishedDestination,
  moveDataAside,
} from './move-aside.js'
import { prepareRestoredLedger } from './prepare-restored-ledger.js'
import { getRestoreStage, identifyRequest, readRestorePlan, writeRestorePlan, type RestorePlan } from './restore-plan.js'
import { copySigningKey } from '../backup/signing-key.js'
import { lockForRestore, prepareDataDirectory, stageBackup, type RestoreRequest } from './stage-backup.js'

/**
 * Replaces a SQLite ledger. It copies and verifies the backup before touching the existing data, so a bad backup leaves that data intact.
 * @throws UserError
 */
export const restoreToFile = async (settings: Settings, path: string, request: RestoreRequest): Promise<RestoreRecord | undefined> => {
  const backup = getBackupFiles(request.directory)
  prepareDataDirectory(settings.dataDir, backup.ledger)
  prepareDataDirectory(dirname(path), backup.ledger)
  const ledgerFile = resolveLedgerFile(path)

  using _lock = lockForRestore(ledgerFile, 'Stop the service first.')
  using _cleanup = { [Symbol.dispose]: () => cleanUp(ledgerFile) }
  const plan = resumeInterruptedRestore(settings, ledgerFile, request) ?? (await planRestore(settings, ledgerFile, request))
  print(`${plan.description}\n`)
  replaceLedger(settings, ledgerFile, request, plan)
  if (plan.isKeyReplaced) {
    copySigningKey(backup.key, settings.audit.signingKeyFile)
  }
  print(`Restored ${formatCount(plan.eventCount, 'event')} to ${ledgerFile}\n`)
  return plan.restore
}

/** The service locks the path that has its symbolic links resolved. After an interrupted restore, a link can lead to a missing file. */
const resolveLedgerFile = (path: string): string => {
  if (existsSync(path)) {
    return realpathSync(path)
  }
  const file = findStoreWithStagedRestore(path) ?? path
  return join(realpathSync(dirname(file)), basename(file))
}

/**
 * Returns the plan of an interrupted run of the same command, if it has moved the old ledger. The restore of another backup is finished
 * instead, so that this one carries over its decisions.
 */
const resumeInterruptedRestore = (settings: Settings, ledgerFile: string, request: RestoreRequest): RestorePlan | undefined => {
  const plan = readRestorePlan(ledgerFile)
  const stage = plan && getRestoreStage(ledgerFile, plan)
  if (stage === 'split') {
    throw new UserError(`Nothing was restored, because ${findSplit(ledgerFile)}.`)
  }
  if (!plan || (stage !== 'moving' && stage !== 'in-place')) {
    return undefined
  }
  print('Finishing a restore that was interrupted.\n')
  if (plan.requestId === identifyRequest(request)) {
    return plan
  }
  replaceLedger(settings, ledgerFile, { ...request, moveTo: undefined }, plan)
  print('That restore had another backup or reason, so the requested one follows.\n')
  return undefined
}

/** Prepares the restored ledger in the staged file. The existing data is only read. */
const planRestore = async (settings: Settings, ledgerFile: string, request: RestoreRequest): Promise<RestorePlan> => {
  cleanUp(ledgerFile)
  const stagedFile = getStagedRestorePath(ledgerFile)
  const requestId = identifyRequest(request)
  const staged = await stageBackup(settings, request.directory, stagedFile)
  const prepared = await prepareRestoredLedger(settings, { stagedFile, ledgerFile }, { reason: request.reason, hasKnownLoss: false })
  return {
    requestId,
    oldFileId: identifyFile(ledgerFile),
    isSingleFile: isSingleFileStore(ledgerFile),
    newFileId: identifyFile(stagedFile),
    ...staged,
    ...prepared,
  }
}

/** Moves the existing data aside, and puts the staged file in its place. It skips the steps that an interrupted run has done. */
const replaceLedger = (settings: Settings, ledgerFile: string, request: RestoreRequest, plan: RestorePlan): void => {
  const stagedFile = getStagedRestorePath(ledgerFile)
  const isStaged = existsSync(stagedFile)
  const destination = isStaged ? selectDestination(settings, ledgerFile, request, plan) : plan.destination
  if (isStaged && destination !== undefined) {
    writeRestorePlan(ledgerFile, { ...plan, destination })
    noteReplacedLedger(settings.dataDir, destination)
    moveDataAside(settings, ledgerFile, destination)
  }
  if (destination !== undefined) {
    print(
      `Moved the existing data to ${destination}\nFuture erasures will not remove data from that directory. Delete it when you no longer need it.\n`,
    )
  }
  forgetOwnLedger(settings.dataDir)
  if (isStaged) {
    renameSync(stagedFile, ledgerFile)
  }
  syncDirectory(dirname(ledgerFile))
  // With its `-head` file, the service notices if an older file is copied over the restored ledger.
  if (existsSync(getLastPositionFilePath(stagedFile))) {
    renameSync(getLastPositionFilePath(stagedFile), getLastPositionFilePath(ledgerFile))
    syncDirectory(dirname(ledgerFile))
  }
  if (destination !== undefined) {
    finishDestination(destination)
  }
}

/** Returns undefined if there is nothing to move. */
const selectDestination = (
  settings: Settings,
  ledgerFile: string,
  { directory, moveTo }: RestoreRequest,
  { destination, isKeyReplaced }: RestorePlan,
): string | undefined => {
  if (destination !== undefined && isUnfinishedDestination(destination)) {
    // The write-ahead log must follow its ledger, even if --move-to now names another directory.
    if (existsSync(getBackupFiles(destination).ledger) || resolve(moveTo ?? destination) === destination) {
      return destination
    }
  }
  return hasDataToMove(settings, ledgerFile, isKeyReplaced) ? chooseOldDataDestination(settings.dataDir, directory, moveTo) : undefined
}

/** Deletes a restore's temporary files, unless they are all that is left in place of the ledger. */
const cleanUp = (ledgerFile: string): void => {
  const plan = readRestorePlan(ledgerFile)
  const stage = plan && getRestoreStage(ledgerFile, plan)
  if (stage === 'moving' || stage === 'split') {
    return
  }
  if (stage === 'not-begun' && plan?.destination !== undefined) {
    discardDestination(plan.destination)
  }
  removeStagedRestore(ledgerFile)
}
