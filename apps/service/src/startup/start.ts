import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { withTimeout } from '#async'
import { getInboxPath, Inbox, InboxInUseError } from '#ledger/inbox'
import { addSettingNameToStoreError, assertNoOtherLedger, openLedger } from '#ledger/open'
import { createLogger, type Logger } from '#platform/logging'
import {
  applyProxySettings,
  openApiKeys,
  SettingsError,
  type ApiKeys,
  type Environment,
  type Settings,
  type StartupSettings,
} from '#platform/settings'
import { DiskMonitor } from '../health/disk-monitor.js'
import { openResources } from '../infrastructure/resources.js'
import { loadAndVerifySettings } from './verify-settings.js'
import type { ServicePort } from './service-port.js'
import { restrictFilePermissions } from './file-permissions.js'
import { startSettingsReporter } from './settings-reporter.js'

export interface RunningService {
  readonly url: string
  /** Reloads the API keys file. If the file is invalid, it logs the error and keeps the previous keys. */
  reloadKeys(): void
  /** Stops accepting requests, finishes those in flight, and closes the store. */
  stop(): Promise<void>
}

export interface StartOptions {
  /** Accepts and forwards callbacks without opening the store. */
  readonly inboxOnly?: boolean
  /** True if the vendor is a sandbox that starts and stops with this process, so that a stop cannot miss a callback. */
  readonly hasBuiltInSandbox?: boolean
  /** What `serve` has read from `.env`. Without it, the service reports no later change to its settings. */
  readonly startupSettings?: StartupSettings
  /** Called when the port opens ahead of the store, with a function that closes it without losing a callback. */
  readonly onAcceptingCallbacks?: (close: () => Promise<void>) => void
  /**
   * How long a read without `minPosition` waits for this instance's writes to be indexed before it reports `indexLag`. Default: 500.
   * It waits at least as long for the writes of other instances.
   */
  readonly ownWritesWaitMs?: number
  /** The store may have older callbacks to forward, so the inbox gives it this long to open before it forwards by itself. Default: 3,000. */
  readonly forwardingDelayMs?: number
}

/** Loading Nest takes about a second, so it is imported while the store opens and the worker thread starts. */
const importApp = () => import('./create-app.js')

const defaultForwardingDelayMs = 3_000
/** Long enough for a before-hook. */
const callbacksTimeoutMs = 2_500

/**
 * Starts the service with the variables described in docs/reference/settings.md.
 * @throws SettingsError that lists all invalid settings, or an Error if the store cannot be opened.
 */
export const startService = async (env: Environment, options?: StartOptions): Promise<RunningService> =>
  startWithSettings(await loadAndVerifySettings(env), options)

/** Starts the service with settings that `loadAndVerifySettings` has validated. See `LifecycleService` for the remaining startup steps. */
export const startWithSettings = async (settings: Settings, options: StartOptions = {}): Promise<RunningService> => {
  const logger = createLogger(settings.logLevel)
  await applyProxySettings(settings.proxy)
  const apiKeys = settings.apiKeysFile === undefined ? undefined : openApiKeys(settings.apiKeysFile, { isSandbox: settings.sandbox })
  const permissionWarnings = restrictFilePermissions(settings)
  await using cleanup = new AsyncDisposableStack()
  cleanup.use(apiKeys && watchApiKeys(apiKeys, logger))

  const context = { settings, logger, apiKeys, hasBuiltInSandbox: options.hasBuiltInSandbox, startupSettings: options.startupSettings }
  const url = await (options.inboxOnly ? startInboxOnly(context, cleanup) : startLedger(context, cleanup, options))
  // Log the warnings last, so that they do not distract from a startup error.
  cleanup.use(new DiskMonitor(settings, logger)).start()
  for (const { message, ...fields } of permissionWarnings) {
    logger.warn(fields, message)
  }
  if (settings.sandbox) {
    logger.warn(`SANDBOX: no real vendor is connected. ${settings.live.baseUrl} simulates the vendor, and its rooms are not real.`)
  }
  const running = cleanup.move()
  return { url, reloadKeys: () => reloadApiKeys(apiKeys, logger), stop: () => running.disposeAsync() }
}

interface StartContext extends Pick<StartOptions, 'hasBuiltInSandbox' | 'startupSettings'> {
  readonly settings: Settings
  readonly logger: Logger
  readonly apiKeys: ApiKeys | undefined
}

const startInboxOnly = async (context: StartContext, cleanup: AsyncDisposableStack): Promise<string> => {
  if (context.settings.live.callbackInboxBytes === 0) {
    throw new SettingsError([{ variable: 'LIVE_CALLBACK_INBOX_MB', message: 'must be at least 1 with --inbox-only' }])
  }
  const { createServicePort } = await import('./service-port.js')
  const state = 'The service runs with --inbox-only, so it accepts only callbacks.'
  const port = cleanup.adopt(await createServicePort(context, openInbox(context), state), closePort)
  cleanup.use(await reportSettings(context))
  const url = await port.listen()
  port.gateway.startForwarding()
  context.logger.info({ url, ...port.gateway.inbox.backlog }, `listening on ${url}, inbox only`)
  return url
}

const startLedger = async (context: StartContext, cleanup: AsyncDisposableStack, options: StartOptions): Promise<string> => {
  const { settings, logger } = context
  // A new DATA_DIR may be a mistake, so nothing is accepted into it until the ledger has confirmed the settings.
  const earlyInbox = wasDataDirUsed(settings) ? cleanup.adopt(await openInboxOfLedger(context), (inbox) => inbox.close()) : undefined
  const opening = openResources(settings, logger, importApp, { waitsForHost: earlyInbox !== undefined })

  try {
    using untilStarted = new DisposableStack()
    // Loading code blocks the event loop, so it is finished before the port opens.
    const loading = Promise.all([importApp(), import('./service-port.js')])
    await (earlyInbox ? Promise.race([loading, opening]) : opening)
    const [{ createApp }, { createServicePort }] = await loading
    const state = 'The service is starting, or is waiting for its store.'
    const port = cleanup.adopt(await createServicePort(context, earlyInbox ?? openInbox(context), state), closePort)
    cleanup.use(await reportSettings(context))
    // Without an inbox, the callbacks that wait on an inherited socket would be rejected until the store is open.
    if (earlyInbox && (earlyInbox.isEnabled || settings.inheritedSockets.length === 0)) {
      const url = await port.listen()
      const continueWithoutStore = (): void => {
        logger.info(`accepting callbacks at ${url} while the store opens`)
        port.gateway.startForwarding()
      }
      untilStarted.use(setTimeout(continueWithoutStore, options.forwardingDelayMs ?? defaultForwardingDelayMs))
      options.onAcceptingCallbacks?.(() => closePort(port))
    }
    const { lifecycle, http } = await createApp({ ...context, resources: await opening, ownWritesWaitMs: options.ownWritesWaitMs }, port)
    const url = await lifecycle.start(http, { waitsForStore: earlyInbox !== undefined })
    cleanup.defer(() => lifecycle.stop(http))
    return url
  } catch (error) {
    // Ignore errors from closing. They often have the same cause, and the original error explains how to fix it.
    const closing = opening.then((resources) => resources.close()).catch(() => undefined)
    // A server that is down may never open.
    await withTimeout(callbacksTimeoutMs, () => closing, { fallback: undefined })
    throw addSettingNameToStoreError(error)
  }
}

const reportSettings = async ({ startupSettings, settings, logger }: StartContext): Promise<AsyncDisposable | undefined> =>
  startupSettings && startSettingsReporter(startupSettings, settings, logger)

const wasDataDirUsed = ({ dataDir, eventStore }: Settings): boolean => {
  const ledgerFiles = eventStore.kind === 'sqlite' ? [eventStore.path] : []
  const inboxPath = getInboxPath(dataDir)
  return [inboxPath, `${inboxPath}-lock`, join(dataDir, 'derived', 'directory.db'), join(dataDir, 'directory.db'), ...ledgerFiles].some(
    existsSync,
  )
}

const openInbox = ({ settings: { dataDir, live }, logger }: StartContext): Inbox =>
  new Inbox({ dataDir, maxBytes: live.callbackInboxBytes, logger: logger.child({ context: 'inbox' }) })

/** If another service is running in this `DATA_DIR`, reports the problem with the SQLite ledger, which says more than the locked inbox. */
const openInboxOfLedger = async (context: StartContext): Promise<Inbox> => {
  const { settings, logger } = context
  try {
    return openInbox(context)
  } catch (error) {
    if (error instanceof InboxInUseError && settings.eventStore.kind === 'sqlite') {
      if (!existsSync(settings.eventStore.path)) {
        await assertNoOtherLedger(settings)
      } else if (existsSync(`${settings.eventStore.path}-wal`)) {
        await (await openLedger(settings, logger)).store.close()
      }
    }
    throw error
  }
}

/** Closes the port and then the inbox. Steps that the application's shutdown has already taken do nothing. */
const closePort = async ({ gateway, close }: ServicePort): Promise<void> => {
  await close(callbacksTimeoutMs)
  await gateway.finishRequests()
  void gateway.intake.stop()
  await gateway.inbox.close()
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
