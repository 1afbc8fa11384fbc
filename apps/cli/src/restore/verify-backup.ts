import type { Settings } from '#platform/settings'
import { assertReleaseCanRead } from '#store'
import { verifyStoreFile } from '#store/sqlite'
import { formatCount, print, UserError } from '../common/run-command.js'
import { readLedgerFile } from '../common/stores.js'
import { getBackupFiles } from '../backup/backup-directory.js'
import { checkIdentity, findCheckpointConflict } from '../backup/check-backup.js'
import { describeConnections } from './describe-connections.js'
import { checkSigningKey } from '../backup/signing-key.js'

/**
 * Runs `room-ledger restore --dry-run`. It reads only the backup and the settings, and connects to nothing.
 * @throws UserError
 */
export const verifyBackup = async (settings: Settings, directory: string): Promise<void> => {
  const backup = getBackupFiles(directory)
  const eventCount = await verifyStoreFile(backup.ledger)
  const connections = await readLedgerFile(backup.ledger, async (log) => {
    await assertReleaseCanRead(log)
    // A real restore can use the current key instead, but that key may be lost along with the ledger.
    const keyProblem = checkSigningKey(backup.key, await checkIdentity(log, settings))
    if (keyProblem !== undefined) {
      throw new UserError(`The backup lacks its signing key: ${backup.key} ${keyProblem}.`)
    }
    const conflict = await findCheckpointConflict(log)
    if (conflict !== undefined) {
      throw new UserError(`The backup conflicts with its checkpoints: ${conflict}.`)
    }
    return describeConnections(settings, log)
  })
  print(`${connections}\nVerified ${formatCount(eventCount, 'event')} and the signing key in ${directory}\n`)
  print('The backup can be restored. This was a dry run, so nothing was changed.\n')
}
