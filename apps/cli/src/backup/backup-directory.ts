import { existsSync, lchownSync, mkdirSync, readdirSync, statSync, writeFileSync, type Stats } from 'node:fs'
import { join } from 'node:path'
import { createSettingsReader, parseEventStoreUrl, type Settings } from '#platform/settings'
import { getErrorCode, UserError } from '../run-command.js'
import { loadServeSettings, readEnv } from '../settings.js'

/** Returns the paths of the files in a backup. The names do not depend on the settings, so a backup can be restored anywhere. */
export const getBackupFiles = (directory: string) => ({ ledger: join(directory, 'room-ledger.db'), key: join(directory, 'audit-key.pem') })

/**
 * Loads the settings, and returns them with the path of the SQLite ledger.
 * @throws UserError with EventStoreDB, even if other settings are invalid, because fixing them would not help
 * @throws SettingsError
 */
export const loadSqliteSettings = (command: 'backup' | 'restore'): { readonly settings: Settings; readonly ledgerPath: string } => {
  const storeUrl = createSettingsReader(readEnv()).secret('EVENT_STORE_URL')
  const settings = parseEventStoreUrl(storeUrl ?? '')?.kind === 'eventstoredb' ? undefined : loadServeSettings()
  if (settings?.eventStore.kind === 'sqlite') {
    return { settings, ledgerPath: settings.eventStore.path }
  }
  const options = command === 'backup' ? '--from esdb://… --to sqlite:FILE' : '--from sqlite:FILE --to esdb://…'
  throw new UserError(
    `${command} works only with SQLite. With EventStoreDB, run room-ledger migrate ${options}. See docs/how-to/back-up-and-restore.md`,
  )
}

/** @throws UserError if the path exists and is not an empty directory */
export const assertUnusedDirectory = (directory: string): void => {
  if (existsSync(directory) && (!statSync(directory).isDirectory() || readdirSync(directory).length > 0)) {
    throw new UserError(`${directory} already exists. Choose a new directory, so that nothing is overwritten.`)
  }
}

/**
 * Creates a directory for a copy of the ledger and its private key. Only its owner can open it, and Git ignores it.
 * @throws UserError
 */
export const createPrivateDirectory = (directory: string): void => {
  assertUnusedDirectory(directory)
  try {
    // Parent directories get the default mode, so that the ledger's owner can reach the new directory if root creates them.
    mkdirSync(join(directory, '..'), { recursive: true })
    mkdirSync(directory, { recursive: true, mode: 0o700 })
    writeFileSync(join(directory, '.gitignore'), '*\n', { mode: 0o600, flag: 'wx' })
  } catch (error) {
    throw new UserError(`${directory} cannot be written (${getErrorCode(error)}). Choose another directory.`, { cause: error })
  }
}

/** If this process runs as root, gives a directory that it created, and everything in it, to the ledger's owner. */
export const giveToOwner = (directory: string, { uid, gid }: Stats): void => {
  if (process.geteuid?.() !== 0) {
    return
  }
  try {
    for (const name of [...readdirSync(directory, { recursive: true, encoding: 'utf8' }), '.']) {
      lchownSync(join(directory, name), uid, gid)
    }
  } catch (error) {
    // Some volumes, such as FAT drives and network shares, have no owners.
    if (!['EPERM', 'ENOTSUP'].includes(getErrorCode(error))) {
      throw error
    }
  }
}
