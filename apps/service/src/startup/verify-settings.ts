import { constants, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { readKeyFile } from '#audit'
import {
  openApiKeys,
  readSettings,
  SettingsError,
  checkDataDirectory,
  checkFileAccess,
  checkDirectoryWritable,
  tryListening,
  type Environment,
  type Settings,
} from '#platform/settings'

type Flaw = string | undefined

/**
 * Reads the settings, and checks them against the file system and the network: unreadable files, folders that cannot be written, hosts that
 * do not exist. Writes nothing, and asks neither store nor vendor.
 * @param madeLater variables whose files the caller makes later
 * @throws SettingsError with all problems at once
 */
export const checkedSettings = async (env: Environment, madeLater: readonly string[] = []): Promise<Settings> => {
  const { settings, problems } = readSettings(env)
  const unchecked = new Set([...madeLater, ...problems.map(({ variable }) => variable)])
  const found = [...problems]
  for (const [variable, check] of Object.entries(checksOf(settings))) {
    const message = unchecked.has(variable) ? undefined : await check()
    if (message) {
      found.push({ variable, message })
    }
  }
  if (found.length > 0) {
    throw new SettingsError(found)
  }
  return settings
}

/** By variable. */
const checksOf = (settings: Settings): Readonly<Record<string, () => Flaw | Promise<Flaw>>> => {
  const { apiKeysFile, audit, dataDir, eventStore, host, port, sandbox } = settings
  const { checkpointSink, signingKeyFile } = audit
  return {
    HOST: async () => {
      const error = await tryListening({ host, port: 0 })
      return error && `${host} is no address of this machine (${error.code ?? 'unknown reason'})`
    },
    // Another program may hold the port for a moment: `listen` reports it if it stays so.
    PORT: async () => ((await tryListening({ host, port }))?.code === 'EACCES' ? `${port} is not for this user to listen at` : undefined),
    API_KEYS_FILE: () => apiKeysFile && (checkFileAccess(apiKeysFile, constants.R_OK) ?? checkKeys(apiKeysFile, sandbox)),
    AUDIT_SIGNING_KEY_FILE: () => {
      const closed = checkFileAccess(signingKeyFile, constants.R_OK)
      if (closed !== undefined) {
        return closed
      }
      const key = readKeyFile(signingKeyFile)
      if (key.ok) {
        return undefined
      }
      // It is made where a ledger begins, unless it is that of several instances.
      const isMade = key.problem === 'missing' && eventStore.kind === 'sqlite'
      const locked = isMade ? checkDirectoryWritable(dirname(signingKeyFile)) : undefined
      if (key.problem === 'missing' && locked === undefined) {
        return undefined
      }
      return `${signingKeyFile} ${key.why}${locked === undefined ? '' : `, and ${locked}`}`
    },
    AUDIT_CHECKPOINT_SINK: () => (checkpointSink && !/^https:/i.test(checkpointSink) ? checkDirectoryWritable(checkpointSink) : undefined),
    DATA_DIR: () => checkDataDirectory(dataDir),
    // For a server the driver reports more, and waits for one that is starting.
    EVENT_STORE_URL: () => (eventStore.kind === 'sqlite' ? checkFile(eventStore.path) : undefined),
  }
}

const checkKeys = (file: string, isSandbox: boolean): Flaw => {
  try {
    openApiKeys(file, { isSandbox })
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

/** A SQLite file with those that belong to it. */
const checkFile = (path: string): Flaw => {
  const closed = checkDirectoryWritable(dirname(path))
  if (closed !== undefined) {
    return closed
  }
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    return `${path} is a folder, not a file`
  }
  const files = ['', '-wal', '-shm', '-lock', '-head', '-seal'].map((suffix) => path + suffix)
  return files.map((file) => checkFileAccess(file, undefined, `${resolve(path)}*`)).find((flaw) => flaw !== undefined)
}
