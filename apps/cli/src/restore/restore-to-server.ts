import { existsSync, mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { RestoreRecord } from '#audit'
import {
  getRestoreDirectory,
  hasUnfinishedRestore,
  isBackedUpStream,
  isLedgerStream,
  ledgerStreams,
  markRestoreBegun,
  markRestoreFinished,
  openStore,
  removeRestoreDirectory,
} from '#ledger/open'
import { describeEventStore, type EventStoreSettings, type Settings } from '#platform/settings'
import type { EventStore } from '#store'
import { migrateLog, TargetMismatchError } from '../migrate/migrate-log.js'
import { runWithTerminalProgress } from '../common/progress.js'
import { formatCount, print, UserError, withResumeHint } from '../common/run-command.js'
import { openStoreForCopy, readLedgerFile } from '../common/stores.js'
import { createPrivateDirectory, getBackupFiles, transferDirectoryOwnership } from '../backup/backup-directory.js'
import { findCheckpointConflict } from '../backup/check-backup.js'
import { chooseOldDataDestination } from './move-aside.js'
import { prepareRestoredLedger } from './prepare-restored-ledger.js'
import { assertReplacedLedgerUnchanged, downloadReplacedLedger, markReplacedLedger } from './replaced-server.js'
import { copySigningKey } from '../backup/signing-key.js'
import { lockForRestore, prepareDataDirectory, stageBackup, type RestoreRequest } from './stage-backup.js'

type ServerSettings = Extract<EventStoreSettings, { kind: 'eventstoredb' }>

const otherTargetHint = 'Name an empty prefix with --to-prefix, or an empty server with --to.'

/**
 * Restores a backup to an empty EventStoreDB server or prefix. The configured ledger stays where it is.
 * @throws UserError
 */
export const restoreToServer = async (
  settings: Settings,
  target: ServerSettings,
  request: RestoreRequest,
): Promise<RestoreRecord | undefined> => {
  const { dataDir } = settings
  const { directory, reason, moveTo } = request
  await withTarget(target, (server) => assertUnused(server, target))
  prepareDataDirectory(dataDir, getBackupFiles(directory).ledger)
  const workDirectory = getRestoreDirectory(dataDir)
  using _lock = lockForRestore(workDirectory, 'Wait for the other restore.')
  using _cleanup = { [Symbol.dispose]: () => removeRestoreDirectory(dataDir) }
  removeRestoreDirectory(dataDir)
  mkdirSync(workDirectory, { mode: 0o700 })
  // If this command is killed, the service must be able to delete the directory.
  transferDirectoryOwnership(workDirectory, statSync(dataDir))

  // 1. Restore one SQLite file over another.
  const files = { stagedFile: join(workDirectory, 'restored.db'), ledgerFile: join(workDirectory, 'replaced.db') }
  const { eventCount, isKeyReplaced } = await stageBackup(settings, directory, files.stagedFile)
  const keyFile = settings.audit.signingKeyFile
  const oldKeyDirectory = isKeyReplaced && existsSync(keyFile) ? chooseOldDataDestination(dataDir, directory, moveTo) : undefined
  const conflict = reason === undefined ? await readLedgerFile(files.stagedFile, findCheckpointConflict) : undefined
  if (conflict !== undefined) {
    throw new UserError(`Nothing was restored: ${conflict}. To accept this, add --reason.`)
  }
  const replaced = await downloadReplacedLedger(settings, files.ledgerFile)
  const { description, restore } = await prepareRestoredLedger(settings, files, { reason, hasKnownLoss: replaced?.hasLoss ?? false })

  // 2. Migrate the result. Nothing else can open the target until it is marked as finished.
  await withTarget(target, async (server) => {
    await assertUnused(server, target)
    await markRestoreBegun(server)
    await withResumeHint(upload(files.stagedFile, server))
  })

  // 3. Finish.
  const newSettings = listNewSettings(settings.eventStore as ServerSettings, target)
  if (replaced) {
    await assertReplacedLedgerUnchanged(settings, replaced)
  }
  // The mark comes first, so that an interruption never leaves two ledgers that can both be used.
  const isMarked = replaced !== undefined && (await markReplacedLedger(settings, { settings: newSettings, isFinal: false }))
  print(`${description}\n`)
  if (oldKeyDirectory !== undefined) {
    createPrivateDirectory(oldKeyDirectory)
    copySigningKey(keyFile, getBackupFiles(oldKeyDirectory).key)
    print(`Moved the existing signing key to ${oldKeyDirectory}\n`)
  }
  if (isKeyReplaced) {
    copySigningKey(getBackupFiles(directory).key, keyFile)
    print(`Restored the signing key to ${keyFile}. Every instance needs this key.\n`)
  }
  await withTarget(target, (server) => markRestoreFinished(server, replaced?.runIds ?? []))
  if (isMarked) {
    await markReplacedLedger(settings, { settings: newSettings, isFinal: true })
  }
  print(`Restored ${formatCount(eventCount, 'event')} to ${describeEventStore(target)}\n${describeNewSettings(newSettings)}\n`)
  print('Programs that subscribe to EventStoreDB directly must delete their copy and start again, because every position has changed.\n')
  if (replaced) {
    print(`The replaced ledger stays at ${describeEventStore(settings.eventStore)}. Future erasures will not remove data from it.\n`)
  }
  if (isMarked) {
    print('It is marked as replaced, so the service and its commands refuse to use it.\n')
  } else if (newSettings.length > 0) {
    print('The configured ledger is not marked as replaced. If it comes back, an instance with the old settings would continue it.\n')
  }
  return restore
}

/** Each step connects again, because the client library is unreliable with several clients in one process. */
const withTarget = async (target: ServerSettings, step: (server: EventStore) => Promise<void>): Promise<void> => {
  const server = await openStoreForCopy('The target', target, { allowedMark: 'unfinished' })
  await step(server).finally(() => server.close())
}

/** The streams of other applications do not count, and neither does an interrupted restore. */
const assertUnused = async (server: EventStore, target: ServerSettings): Promise<void> => {
  if (await hasUnfinishedRestore(server)) {
    return
  }
  for await (const { stream } of server.raw.readAll({ prefixes: ledgerStreams })) {
    if (isLedgerStream(stream)) {
      throw new UserError(
        `Nothing was restored, because ${describeEventStore(target)} is not empty, and a ledger is never overwritten. ${otherTargetHint}`,
      )
    }
  }
}

const upload = async (path: string, server: EventStore): Promise<void> => {
  const { store: file } = await openStore({ kind: 'sqlite', path })
  try {
    const { difference } = await migrateLog(file, server, runWithTerminalProgress, isBackedUpStream)
    if (difference !== undefined) {
      throw new UserError(`The restore was not finished, because the target differs from the backup. ${difference} ${otherTargetHint}`)
    }
  } catch (error) {
    // The events that a restore adds to a backup differ on each run.
    throw error instanceof TargetMismatchError
      ? new UserError(`Nothing was restored, because the target has an interrupted restore that cannot be resumed. ${otherTargetHint}`, {
          cause: error,
        })
      : error
  } finally {
    await file.close()
  }
}

const listNewSettings = (configured: ServerSettings, { kind, connectionString, prefix }: ServerSettings): readonly string[] => {
  const changes: string[] = []
  if (connectionString !== configured.connectionString) {
    // Credentials and most options can be secret.
    const isPublic = /^[^@?]*(\?tls=(true|false))?$/.test(connectionString)
    const url = isPublic ? connectionString : `${describeEventStore({ kind, connectionString })} (with the credentials and options of --to)`
    changes.push(`EVENT_STORE_URL=${url}`)
  }
  if (prefix !== configured.prefix) {
    changes.push(`EVENT_STORE_PREFIX=${prefix}`)
  }
  return changes
}

const describeNewSettings = (changes: readonly string[]): string =>
  changes.length === 0
    ? 'The settings already select this ledger.'
    : ['Change these settings for every instance and for the scheduled backup, and then start the instances:', ...changes].join('\n  ')
