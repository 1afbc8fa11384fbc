import { addSettingNameToStoreError } from '#ledger/open'
import { createLogger, type Logger } from '#platform/logging'
import { applyProxySettings, openApiKeys, type ApiKeys, type Environment, type Settings } from '#platform/settings'
import { openResources } from '../infrastructure/resources.js'
import { loadAndVerifySettings } from './verify-settings.js'
import { restrictFilePermissions } from './file-permissions.js'

export interface RunningService {
  readonly url: string
  /** Reloads the API keys file. If the file is invalid, it logs the error and keeps the previous keys. */
  reloadKeys(): void
  /** Stops accepting requests, finishes those in flight, and closes the store. */
  stop(): Promise<void>
}

/** Loading Nest takes about a second, so it is imported while the worker thread starts. */
const importApp = () => import('./create-app.js')

/**
 * Starts the service with the variables described in docs/reference/settings.md.
 * @throws SettingsError that lists all invalid settings, or an Error if the store cannot be opened.
 */
export const startService = async (env: Environment): Promise<RunningService> => startWithSettings(await loadAndVerifySettings(env))

/** Starts the service with settings that `loadAndVerifySettings` has validated. See `LifecycleService` for the remaining startup steps. */
export const startWithSettings = async (settings: Settings): Promise<RunningService> => {
  const logger = createLogger(settings.logLevel)
  await applyProxySettings(settings.proxy)
  const apiKeys = settings.apiKeysFile === undefined ? undefined : openApiKeys(settings.apiKeysFile, { isSandbox: settings.sandbox })
  const permissionWarnings = restrictFilePermissions(settings)
  const resources = await openResources(settings, logger, importApp)
  // Log the warnings only after the ledger has opened, so that they do not distract from a startup error.
  for (const { message, ...fields } of permissionWarnings) {
    logger.warn(fields, message)
  }

  try {
    const { createApp } = await importApp()
    const { lifecycle, http } = await createApp({ settings, logger, apiKeys, resources }).catch(async (error: unknown) => {
      await resources.close().catch(() => undefined)
      throw error
    })
    const url = await lifecycle.start(http)
    if (settings.sandbox) {
      logger.warn(`SANDBOX: no real vendor is connected. ${settings.live.baseUrl} simulates the vendor, and its rooms are not real.`)
    }
    const keysPollTimer = apiKeys && watchApiKeys(apiKeys, logger)
    const stop = (): Promise<void> => {
      clearInterval(keysPollTimer)
      return lifecycle.stop(http)
    }
    return { url, reloadKeys: () => reloadApiKeys(apiKeys, logger), stop }
  } catch (error) {
    throw addSettingNameToStoreError(error)
  }
}

const keysPollIntervalMs = 1000

/**
 * Reloads the API keys when their file changes. It polls, because file system events do not work on network volumes. They also miss the
 * replacement of a symbolic link, which is how Kubernetes updates a mounted secret.
 */
const watchApiKeys = (apiKeys: ApiKeys, logger: Logger): NodeJS.Timeout =>
  setInterval(() => {
    if (apiKeys.hasChanged()) {
      reloadApiKeys(apiKeys, logger)
    }
  }, keysPollIntervalMs).unref()

const reloadApiKeys = (apiKeys: ApiKeys | undefined, logger: Logger): void => {
  try {
    apiKeys?.reload()
    logger.info('API keys reloaded')
  } catch (err) {
    logger.error({ err }, `API keys not reloaded, keeping the previous keys: ${(err as Error).message}`)
  }
}
