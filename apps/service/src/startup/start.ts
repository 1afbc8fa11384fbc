import { chmodSync } from 'node:fs'
import type { Logger } from 'nestjs-pino'
import { namingStoreIfUnavailable } from '#ledger/open'
import { type ApiKeys, type Environment, openApiKeys, openToOthers, type Settings } from '#platform/settings'
import { closeAdapters, type Log, openAdapters } from './adapters.js'
import { checkedSettings } from './checked-settings.js'

/** Closes files that an earlier release, or a person, has left open to other users: the ledger holds personal data, and its key signs. */
const tightenFiles = (settings: Settings, log: Log): void => {
  for (const { path, mode, wanted } of openToOthers(settings)) {
    const was = `${path} was open to others (mode ${mode.toString(8)})`
    try {
      chmodSync(path, wanted)
      log('warn', `${was}: it is ${wanted.toString(8)} now`)
    } catch (error) {
      log('warn', `${was} and cannot be closed (${(error as NodeJS.ErrnoException).code}): chmod ${wanted.toString(8)} ${path}`)
    }
  }
}

/** Ten seconds are promised for the end: answers that are not sent by then are cut off, and the final checkpoint is written. */
const finishWithinMs = 7_000

export interface RunningService {
  readonly url: string
  /** Reads the API keys file again; a bad one is reported and changes nothing. */
  reloadKeys(): void
  /** Stops accepting, finishes the requests in flight, closes the store. */
  stop(): Promise<void>
}

const loadApp = () => Promise.all([import('../compose.js'), import('../http/create-app.js')])

/**
 * Starts the service.
 * @param env variables of docs/reference/settings.md.
 * @throws SettingsError with all their problems; an Error when the store cannot be opened.
 */
export const startService = async (env: Environment): Promise<RunningService> => startWith(await checkedSettings(env))

/** The same with settings that `checkedSettings` has read. */
export const startWith = async (settings: Settings): Promise<RunningService> => {
  const apiKeys = settings.apiKeysFile === undefined ? undefined : openApiKeys(settings.apiKeysFile, { isSandbox: settings.sandbox })
  let logger: Logger | undefined
  const early: Parameters<Log>[] = []
  const log: Log = (level, message) => {
    if (logger) logger[level === 'info' ? 'log' : level](message, 'service')
    // Findings before the logger exists, such as a damaged index, are logged later.
    else early.push([level, message])
  }

  tightenFiles(settings, log)
  if (settings.sandbox)
    log('warn', `SANDBOX: no real vendor is connected. ${settings.live.baseUrl} stands in for it, and its rooms are made up`)
  const adapters = await openAdapters(settings, log, loadApp)
  try {
    const [{ compose }, { createApp }] = await loadApp()
    const service = compose(settings, adapters, log, apiKeys)
    const { app, connections, ...created } = await createApp({ settings, service, apiKeys, log, tracing: adapters.tracing })
    logger = created.logger
    for (const line of early) log(...line)
    await Promise.all([adapters.projections.start(), adapters.directory.start(), adapters.auditLog.start()])
    await service.resume()
    await created.mountRoutes()
    const endListening = await created.listen()
    service.start()
    const url = await app.getUrl()
    service.feedServices.address.url = settings.publicUrl ?? url
    log('info', `listening on ${url}, store ${adapters.store.engine}`)
    return {
      url,
      reloadKeys: () => reload(apiKeys, log),
      stop: async () => {
        const allClosed = connections.close(finishWithinMs)
        await Promise.all([app.close(), endListening(), service.windDown()]).finally(allClosed)
        await service.callbacks.beforeHooks.close()
        await service.signLastCheckpoint()
        await closeAdapters(adapters)
      },
    }
  } catch (error) {
    // Closing repeats the failure: the first error names the remedy.
    await closeAdapters(adapters).catch(() => undefined)
    throw namingStoreIfUnavailable(error)
  }
}

const reload = (apiKeys: ApiKeys | undefined, log: Log): void => {
  try {
    apiKeys?.reload()
    log('info', 'API keys read again')
  } catch (error) {
    log('error', `API keys left as they were: ${(error as Error).message}`)
  }
}
