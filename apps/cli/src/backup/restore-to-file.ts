import { existsSync, realpathSync, renameSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { RestoreRecord } from '#audit'
import { syncDirectory } from '#files'
import { forgetOwnLedger } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { getStagedRestorePath, removeStagedRestore } from '#store/sqlite'
import { formatCount, print } from '../run-command.js'
import { getBackupFiles } from './backup-directory.js'
import { chooseOldDataDestination, moveDataAside } from './move-aside.js'
import { prepareRestoredLedger } from './prepare-restored-ledger.js'
import { copySigningKey } from './signing-key.js'
import { lockForRestore, prepareDataDirectory, stageBackup, type RestoreRequest } from './stage-backup.js'

/**
 * Replaces a SQLite ledger. It copies and verifies the backup before touching the existing data, so a bad backup leaves that data intact.
 * @throws UserError
 */
export const restoreToFile = async (
  settings: Settings,
  path: string,
  { directory, reason, moveTo }: RestoreRequest,
): Promise<RestoreRecord | undefined> => {
  const backup = getBackupFiles(directory)
  prepareDataDirectory(settings.dataDir, backup.ledger)
  prepareDataDirectory(dirname(path), backup.ledger)
  // The service locks the path that has its symbolic links resolved.
  const ledgerFile = existsSync(path) ? realpathSync(path) : join(realpathSync(dirname(path)), basename(path))

  using _lock = lockForRestore(ledgerFile, 'Stop the service first.')
  const stagedFile = getStagedRestorePath(ledgerFile)
  using _cleanup = { [Symbol.dispose]: () => removeStagedRestore(ledgerFile) }
  removeStagedRestore(ledgerFile)
  const { eventCount, isKeyReplaced } = await stageBackup(settings, directory, stagedFile)
  const { description, restore } = await prepareRestoredLedger(settings, { stagedFile, ledgerFile }, reason)

  // Print this before the old ledger is moved. If a later step is interrupted, a second run has no ledger to compare the backup with.
  print(`${description}\n`)
  const movedTo = moveDataAside(settings, ledgerFile, () => chooseOldDataDestination(settings.dataDir, directory, moveTo), isKeyReplaced)
  if (movedTo !== undefined) {
    print(
      `Moved the existing data to ${movedTo}\nFuture erasures will not remove data from that directory. Delete it when you no longer need it.\n`,
    )
  }
  forgetOwnLedger(settings.dataDir)
  renameSync(stagedFile, ledgerFile)
  syncDirectory(dirname(ledgerFile))
  if (isKeyReplaced) {
    copySigningKey(backup.key, settings.audit.signingKeyFile)
  }
  print(`Restored ${formatCount(eventCount, 'event')} to ${ledgerFile}\n`)
  return restore
}
