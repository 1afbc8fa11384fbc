import { statSync } from 'node:fs'
import { createClock, type EventLog, type EventStore } from '#store'
import { createRoomLedger } from '#ledger'
import { describeEventStore, type EventStoreSettings, type Settings } from '#platform/settings'
import { openLedger, openLedgerFile, openStore, type OpenStoreOptions } from '#ledger/open'
import { logger } from './logger.js'
import { UserError } from './run-command.js'

/**
 * A command has no room index to load snapshots from, so each room that leaves the cache is read again from its first event. Small rooms
 * let an import of several thousand hosts keep all of them cached.
 */
const compactionLimits = { min: 4, max: 12 }

/**
 * Opens the configured ledger in this process. With SQLite, the service must be stopped. With EventStoreDB, it can keep running.
 * @param inUseHint the advice to show if a running service has locked the SQLite file
 * @throws UserError
 */
export const openLocalLedger = async (settings: Settings, inUseHint: string) => {
  const { store } = await openLedger(settings, logger).catch(createStoreErrorHandler(inUseHint))
  const { timestamp: now } = createClock()
  return { store, now, ledger: createRoomLedger(store, { sdkAppId: settings.live.sdkAppId, now }, undefined, { compactionLimits }) }
}

/**
 * Returns an error handler that converts a failure to open the store into a `UserError`. One common cause is that another process has the
 * SQLite file open.
 */
export const createStoreErrorHandler =
  (inUseHint: string, setting?: string) =>
  (error: unknown): never => {
    const message = `${setting === undefined ? '' : `${setting}: `}${(error as Error).message}`
    const isInUse = /in use by another process/.test(message)
    throw new UserError(isInUse ? `${message}.\n${inUseHint}` : message, { cause: error })
  }

/**
 * Returns an error message if the SQLite file is missing or empty. Call this before opening the store, which would create or
 * initialize the file.
 */
export const checkStoreExists = (store: EventStoreSettings): string | undefined => {
  if (store.kind === 'eventstoredb') {
    return undefined
  }
  const stats = statSync(store.path, { throwIfNoEntry: false })
  if (!stats) {
    return `${describeEventStore(store)}: there is no such file. The service creates it when it first starts`
  }
  return stats.isFile() && stats.size === 0 ? `${describeEventStore(store)}: the file is empty and contains no store` : undefined
}

/** Opens a SQLite ledger without locking or changing it, and closes it when `read` is done. */
export const readLedgerFile = async <Result>(path: string, read: (log: EventLog) => Promise<Result>): Promise<Result> => {
  const log = openLedgerFile(path)
  return read(log).finally(log.close)
}

const copyRetryForMs = 60_000

/**
 * Opens the source or the target of a long copy.
 * @param name the option or setting that selects the store
 * @throws UserError. An unresponsive server is reported within 15 seconds.
 */
export const openStoreForCopy = async (name: string, settings: EventStoreSettings, options: OpenStoreOptions = {}): Promise<EventStore> => {
  try {
    // Test the connection with the default timeout first, so that a wrong URL fails fast. The copy itself uses a longer timeout, because
    // it may run unattended and should survive a server restart.
    if (settings.kind === 'eventstoredb') {
      await (await openStore(settings, { ...options, logger })).store.close()
    }
    return (await openStore(settings, { ...options, logger, retryForMs: copyRetryForMs })).store
  } catch (error) {
    throw new UserError(`${name} ${describeEventStore(settings)}: ${(error as Error).message}`, { cause: error })
  }
}

/** Like `openStoreForCopy`, but reads from any node, because the last survivor of a cluster cannot become its leader. */
export const openSourceForCopy = (name: string, settings: EventStoreSettings, options: OpenStoreOptions = {}): Promise<EventStore> =>
  openStoreForCopy(name, settings, { ...options, requiresLeader: false })
