import { existsSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { findStoreWithStagedRestore, isSqliteEventStore, unfinishedStoreSuffix } from '#store/sqlite'
import { describeEventStore, findVendorAppMismatch, type SettingProblem, type Settings } from '#platform/settings'
import { readLedgerIdentity } from './ledger-identity.js'
import { describeLastUsedPrefix, readLastUsedPrefix } from './last-used-prefix.js'
import { openLedgerFile } from './open-store.js'

type LedgerSettings = Pick<Settings, 'dataDir' | 'eventStore' | 'live' | 'sandbox'>

/** The path at which an earlier release (9db1f1e) stored the ledger, regardless of `DATA_DIR`. */
const legacyLedgerPath = 'data/room-ledger.db'

/**
 * Prevents starting an empty ledger by mistake. Looks for an existing ledger at the legacy path or under another name in `DATA_DIR`, and
 * for read-model databases, which indicate that a ledger exists somewhere else.
 * @returns the problem and how to fix it, or undefined if it is safe to create a new ledger
 */
export const detectMisplacedLedger = async (settings: LedgerSettings): Promise<SettingProblem | undefined> => {
  const { dataDir, eventStore } = settings
  if (eventStore.kind === 'sqlite' && findStoreWithStagedRestore(eventStore.path) !== undefined) {
    return toSettingProblem(eventStore, 'a restore was interrupted: run room-ledger restore again')
  }
  const lastPrefix = readLastUsedPrefix(dataDir)
  if (eventStore.kind === 'eventstoredb' && lastPrefix !== undefined && lastPrefix !== (eventStore.prefix ?? '')) {
    return describeChangedPrefix(dataDir, lastPrefix)
  }
  const storesInDataDir = listStoresIn(dataDir)
  for (const path of new Set([...storesInDataDir, resolve(legacyLedgerPath)])) {
    const identity = isSqliteEventStore(path) ? await readIdentityAt(path, settings) : undefined
    // Ignore a sandbox ledger outside `DATA_DIR`. It is left over from trying out the service and contains no real rooms.
    if (!identity || findVendorAppMismatch(identity, settings) || (identity.isSandbox && !storesInDataDir.includes(path))) {
      continue
    }
    const remedy =
      eventStore.kind === 'sqlite' ? `set EVENT_STORE_URL=sqlite:${path}` : `copy it with room-ledger migrate --from sqlite:${path}`
    return toSettingProblem(eventStore, `there is one at ${path}: ${remedy}. To start a new ledger, move that file away`)
  }
  const hasDerivedFiles = ['derived/directory.db', 'directory.db'].some((name) => existsSync(join(dataDir, name)))
  if (storesInDataDir.length > 0 || !hasDerivedFiles) {
    return undefined
  }
  // Releases without prefixes left no record of the last one.
  if (eventStore.kind === 'eventstoredb' && eventStore.prefix !== undefined && lastPrefix === undefined) {
    return describeChangedPrefix(dataDir, '')
  }
  const remedy = `set EVENT_STORE_URL to its location, such as ${legacyLedgerPath} in the directory where the service used to be started`
  return toSettingProblem(
    eventStore,
    `the files in ${resolve(dataDir)} belong to an existing ledger: ${remedy}. To start a new ledger, use a different DATA_DIR`,
  )
}

/**
 * Skips SQLite's shared memory files. Reading one releases this process's locks on it. If the process has that store open, another one
 * could then truncate the mapped file, which ends this process with SIGBUS.
 */
const listStoresIn = (directory: string): readonly string[] =>
  (existsSync(directory) ? readdirSync(directory) : [])
    .map((name) => resolve(directory, name))
    .filter((path) => !path.endsWith('-shm') && !path.endsWith(unfinishedStoreSuffix) && isSqliteEventStore(path))

const describeChangedPrefix = (dataDir: string, lastPrefix: string): SettingProblem => ({
  variable: 'EVENT_STORE_PREFIX',
  message: `selects no ledger yet, but ${resolve(dataDir)} belongs to a ledger ${describeLastUsedPrefix(lastPrefix)}, or copy that ledger with room-ledger migrate. To start a new ledger, use a different DATA_DIR`,
})

const toSettingProblem = (eventStore: Settings['eventStore'], message: string): SettingProblem => ({
  variable: 'EVENT_STORE_URL',
  message: `names no ledger yet (${describeEventStore(eventStore)}), but ${message}`,
})

/**
 * Reads the identity of the ledger at a path. If the ledger is unreadable, for example in a read-only directory, this assumes that it
 * belongs to the configured application, because it may be the ledger that the user meant to open.
 */
const readIdentityAt = async (path: string, { live }: LedgerSettings) => {
  try {
    const log = openLedgerFile(path)
    return await readLedgerIdentity(log).finally(log.close)
  } catch {
    return { sdkAppId: live.sdkAppId, isSandbox: undefined }
  }
}
