import { constants, existsSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { sqliteFileSuffixes } from '#formats'
import { readKeyFile } from '#audit'
import {
  openApiKeys,
  readSettings,
  SettingsError,
  checkDataDirectory,
  checkFileAccess,
  checkDirectoryWritable,
  checkSinkDirectory,
  isTemporaryProblem,
  probeListenAddress,
  type Environment,
  type Settings,
} from '#platform/settings'

/** An error message, or undefined if the check passed. */
type CheckResult = string | undefined

/**
 * Reads the settings and verifies them against the file system and the network, to catch unreadable files, unwritable directories, and
 * invalid hosts. It leaves nothing on disk and contacts neither the store nor the vendor.
 * @param createdLater The names of settings to skip, because they point to files that the caller has not created yet.
 * @throws SettingsError that lists all problems.
 */
export const loadAndVerifySettings = async (env: Environment, createdLater: readonly string[] = []): Promise<Settings> => {
  const { settings, problems } = readSettings(env)
  const skipped = new Set([...createdLater, ...problems.map(({ variable }) => variable)])
  const allProblems = [...problems]
  for (const [variable, check] of Object.entries(createChecks(settings))) {
    const message = skipped.has(variable) ? undefined : await check()
    if (message) {
      allProblems.push({ variable, message })
    }
  }
  if (allProblems.length > 0) {
    throw new SettingsError(allProblems)
  }
  return settings
}

/** Returns the validation function for each setting, keyed by environment variable name. */
const createChecks = (settings: Settings): Readonly<Record<string, () => CheckResult | Promise<CheckResult>>> => {
  const { apiKeysFile, audit, dataDir, eventStore, host, port, sandbox } = settings
  const { checkpointSink, signingKeyFile } = audit
  return {
    HOST: async () => {
      const error = await probeListenAddress({ host, port: 0 })
      return error && `${host} is not an address of this machine (${error.code ?? 'unknown reason'})`
    },
    // A port that is in use is not reported here, because it may be released soon. `listen` reports it if it is still in use.
    PORT: async () =>
      settings.inheritedSockets.length === 0 && (await probeListenAddress({ host, port }))?.code === 'EACCES'
        ? `${port} requires privileges that this user does not have`
        : undefined,
    API_KEYS_FILE: () => apiKeysFile && (checkFileAccess(apiKeysFile, constants.R_OK) ?? checkApiKeys(apiKeysFile, sandbox)),
    AUDIT_SIGNING_KEY_FILE: () => {
      const accessProblem = checkFileAccess(signingKeyFile, constants.R_OK)
      if (accessProblem !== undefined) {
        return accessProblem
      }
      const key = readKeyFile(signingKeyFile)
      if (key.ok) {
        return undefined
      }
      // A new SQLite ledger generates its own key. With EventStoreDB, the operator provides one key for all instances.
      const willBeGenerated = key.problem === 'missing' && eventStore.kind === 'sqlite'
      const directoryProblem = willBeGenerated ? checkDirectoryWritable(dirname(signingKeyFile)) : undefined
      if (key.problem === 'missing' && directoryProblem === undefined) {
        return undefined
      }
      return `${signingKeyFile} ${key.why}${directoryProblem === undefined ? '' : `, and ${directoryProblem}`}`
    },
    AUDIT_CHECKPOINT_SINK: () => checkpointSink && checkNewSink(checkpointSink, settings),
    DATA_DIR: () => checkDataDirectory(dataDir),
    // EventStoreDB is not checked here. Its driver gives better errors, and waits for a server that is still starting.
    EVENT_STORE_URL: () => (eventStore.kind === 'sqlite' ? checkSqliteFiles(eventStore.path) : undefined),
  }
}

/** Checks a sink before its first use. After that, the signer reports the sink's failures, and they must not prevent recording. */
const checkNewSink = (sink: string, { dataDir, eventStore }: Settings): CheckResult => {
  const hasLedger =
    eventStore.kind === 'sqlite'
      ? existsSync(eventStore.path) && statSync(eventStore.path).isFile()
      : existsSync(join(dataDir, 'derived', 'directory.db'))
  if (hasLedger || existsSync(join(sink, 'latest.txt'))) {
    return undefined
  }
  const problem = checkSinkDirectory(sink)
  return problem === undefined || isTemporaryProblem(problem) ? undefined : problem
}

const checkApiKeys = (file: string, isSandbox: boolean): CheckResult => {
  try {
    openApiKeys(file, { isSandbox })
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

/** Checks a SQLite database and its companion files. */
const checkSqliteFiles = (path: string): CheckResult => {
  const accessProblem = checkDirectoryWritable(dirname(path))
  if (accessProblem !== undefined) {
    return accessProblem
  }
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    return `${path} is a directory, not a file`
  }
  const files = sqliteFileSuffixes.map((suffix) => path + suffix)
  return files.map((file) => checkFileAccess(file, undefined, `${resolve(path)}*`)).find((problem) => problem !== undefined)
}
