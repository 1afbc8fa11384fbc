import { statSync } from 'node:fs'
import { createClock } from '#store'
import { createRoomLedger } from '#ledger'
import { describeEventStore, type EventStoreSettings, type Settings } from '#platform/settings'
import { openLedger } from '#ledger/open'
import { logger } from './logger.js'
import { UserError } from './run-command.js'

/**
 * Opens the ledger that the settings name in this process: while no service has it, or beside services where it is on EventStoreDB.
 * @param instead what the service can do that has the file open
 * @throws Refused
 */
export const openLocalLedger = async (settings: Settings, instead: string) => {
  const { store } = await openLedger(settings, logger).catch(createStoreErrorHandler(instead))
  const { timestamp: now } = createClock()
  return { store, now, ledger: createRoomLedger(store, { sdkAppId: settings.live.sdkAppId, now }) }
}

/** Explains why a store cannot be opened: only one process at a time has a SQLite file open. */
export const createStoreErrorHandler =
  (instead: string, setting?: string) =>
  (error: unknown): never => {
    const message = `${setting === undefined ? '' : `${setting}: `}${(error as Error).message}`
    const isInUse = /in use by another process/.test(message)
    throw new UserError(isInUse ? `${message}.\nThe service that has it open ${instead}` : message, { cause: error })
  }

/** Why there is nothing to read in a store. To be asked before it is opened: that would make the file, or a store of an empty one. */
export const checkStoreExists = (store: EventStoreSettings): string | undefined => {
  if (store.kind === 'eventstoredb') {
    return undefined
  }
  const found = statSync(store.path, { throwIfNoEntry: false })
  if (!found) {
    return `${describeEventStore(store)}: there is no such file. The service makes it when it first starts`
  }
  return found.isFile() && found.size === 0 ? `${describeEventStore(store)}: the file is empty, there is no store in it` : undefined
}
