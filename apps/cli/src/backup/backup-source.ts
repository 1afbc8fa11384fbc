import { statSync, type Stats } from 'node:fs'
import { dirname } from 'node:path'
import { readLedgerIdentity } from '#ledger'
import { shareLastBackupTime } from '#ledger/checklist'
import { describeEventStore, type Settings } from '#platform/settings'
import { createVerifiedCopy, removeStoreFiles } from '#store/sqlite'
import { UserError } from '../common/run-command.js'
import { checkStoreExists, openSourceForCopy } from '../common/stores.js'
import { assertSpaceForCopy, measureLedgerFile } from './copy-space.js'
import { downloadLedger } from './download-ledger.js'

/** The parts of a backup that differ between the stores. */
export interface BackupSource extends AsyncDisposable {
  /** A file of the service's user, who also owns the backup. */
  readonly owner: Stats
  /** Writes a verified SQLite file, and returns the number of its events. */
  copyTo(path: string): Promise<number>
  /** Tells the other instances about a finished backup. */
  announce?(startedAt: Date): Promise<void>
}

/** @throws UserError */
export const openBackupSource = async (settings: Settings): Promise<BackupSource> => {
  const { eventStore } = settings
  if (eventStore.kind === 'eventstoredb') {
    return openServer(settings)
  }
  const problem = checkStoreExists(eventStore)
  if (problem) {
    throw new UserError(problem)
  }
  return {
    owner: statSync(eventStore.path),
    copyTo: (path) => copyFile(eventStore.path, path, settings),
    [Symbol.asyncDispose]: async () => undefined,
  }
}

const copyFile = (from: string, to: string, settings: Settings): Promise<number> => {
  assertSpaceForCopy(dirname(to), measureLedgerFile(from), settings)
  return createVerifiedCopy(from, to)
}

const openServer = async (settings: Settings): Promise<BackupSource> => {
  const { eventStore, dataDir, audit } = settings
  // A machine that only makes backups has no data directory.
  const owner = statSync(dataDir, { throwIfNoEntry: false }) ?? statSync(audit.signingKeyFile, { throwIfNoEntry: false })
  if (!owner) {
    throw new UserError(`No backup was written. AUDIT_SIGNING_KEY_FILE: ${audit.signingKeyFile} does not exist`)
  }
  const server = await openSourceForCopy('EVENT_STORE_URL', eventStore)
  return {
    owner,
    copyTo: async (path) => {
      if (!(await readLedgerIdentity(server))) {
        throw new UserError(`${describeEventStore(eventStore)} contains no ledger. Check EVENT_STORE_URL and EVENT_STORE_PREFIX.`)
      }
      const download = `${path}-download`
      using _cleanup = { [Symbol.dispose]: () => removeStoreFiles(download) }
      await downloadLedger(server, download, settings)
      return await copyFile(download, path, settings)
    },
    announce: (startedAt) => shareLastBackupTime(server, startedAt),
    [Symbol.asyncDispose]: () => server.close(),
  }
}
