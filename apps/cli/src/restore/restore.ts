import { existsSync, realpathSync, statSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { maxRestoreReasonBytes, type RestoreRecord } from '#audit'
import type { EventStoreSettings } from '#platform/settings'
import { parseStoreOption } from '../migrate/migrate.js'
import { assertValidReason } from '../common/reason-option.js'
import { print, UserError } from '../common/run-command.js'
import { loadServeSettings } from '../common/settings.js'
import { getBackupFiles } from '../backup/backup-directory.js'
import { restoreToFile } from './restore-to-file.js'
import { restoreToServer } from './restore-to-server.js'
import { verifyBackup } from './verify-backup.js'

interface RestoreOptions {
  readonly reason?: string
  readonly moveTo?: string
  readonly to?: string
  readonly toPrefix?: string
  readonly dryRun?: boolean
}

/**
 * Runs `room-ledger restore`.
 * @throws UserError
 */
export const restoreLedger = async (directoryArgument: string, options: RestoreOptions): Promise<void> => {
  const { reason, moveTo, dryRun } = options
  const settings = loadServeSettings()
  assertValidReason(reason, maxRestoreReasonBytes)
  const target = selectTarget(settings.eventStore, options)
  const directory = resolve(directoryArgument)
  assertBackupDirectory(directory, target)
  if (dryRun) {
    await verifyBackup(settings, directory)
    return
  }
  const request = { directory, reason, moveTo }
  const restore = await (target.kind === 'sqlite'
    ? restoreToFile(settings, target.path, request)
    : restoreToServer(settings, target, request))
  print(`${describeNextStep(restore)}\n`)
}

const selectTarget = (configured: EventStoreSettings, { to, toPrefix }: RestoreOptions): EventStoreSettings => {
  if (to === undefined && toPrefix === undefined) {
    return configured
  }
  if (configured.kind === 'sqlite' || (to !== undefined && parseStoreOption('--to', to).kind === 'sqlite')) {
    throw new UserError(
      '--to and --to-prefix work only from one EventStoreDB ledger to another. To change the kind of store, restore first, and then run room-ledger migrate.',
    )
  }
  return parseStoreOption('--to', to ?? configured.connectionString, toPrefix ?? configured.prefix)
}

const assertBackupDirectory = (directory: string, target: EventStoreSettings): void => {
  const { ledger } = getBackupFiles(directory)
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
    throw new UserError(`${directory} is not a backup, because it is not a directory. Specify a directory created by room-ledger backup.`)
  }
  if (!existsSync(ledger)) {
    throw new UserError(`${directory} is not a backup: it has no ${basename(ledger)}.`)
  }
  if (target.kind === 'sqlite' && existsSync(target.path) && realpathSync(target.path) === realpathSync(ledger)) {
    throw new UserError(`${directory} contains the ledger itself. Specify a directory created by room-ledger backup.`)
  }
}

const describeNextStep = (restore: RestoreRecord | undefined): string => {
  if (restore) {
    const loss = restore.checkpoint
      ? ` The log is no longer consistent with the signed checkpoint of ${restore.checkpoint.size} events.`
      : ''
    return `Recorded restore ${restore.number} in the audit log.${loss}`
  }
  return 'The backup conflicts with a signed checkpoint, so signing stops until you record the restore with POST /v1/audit/restores. The service also pauses retention, erasures, and every webhook. See "Acknowledge a restore" in docs/how-to/restore-a-ledger.md.'
}
