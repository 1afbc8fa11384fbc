import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { loadCursorCipher, StoreUnavailableError, UnreadableLedgerError } from '#store'
import { findStoreWithStagedRestore, UnusableStoreFileError } from '#store/sqlite'
import { SettingsError, describeEventStore, findVendorAppMismatch, type Settings } from '#platform/settings'
import { initializeLedger, readLedgerIdentity } from './ledger-identity.js'
import { detectWrongPrefix } from './changed-prefix.js'
import { detectMisplacedLedger } from './find-other-ledger.js'
import { isInvalidStoreUrl } from './invalid-store-url.js'
import { openStore, type OpenedStore, type OpenStoreOptions } from './open-store.js'
import { detectOtherLedger, LedgerMissingError } from './own-ledger.js'
import { RestoreMarkError } from '../continuity/restore-progress.js'

type OpenLedgerOptions = Pick<OpenStoreOptions, 'onWaiting' | 'waitsForHost' | 'overlayPath'>

const retryIntervalMs = 1_000
const attemptsPerReport = 60

/**
 * Opens the configured ledger, and initializes it if it is new. With `onWaiting`, it also waits for a server that has lost the ledger to
 * get it back.
 * @throws SettingsError if the settings may have been meant for another ledger, or if the ledger belongs to a different application. With
 *   the wrong application, reconciliation would mark every room as destroyed.
 * @throws Error with the setting's name if the store cannot be opened
 */
export const openLedger = async (settings: Settings, logger: Logger, options: OpenLedgerOptions = {}): Promise<OpenedStore> => {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await tryOpenLedger(settings, logger, options)
    } catch (error) {
      const { cause } = error as Error
      const isBeingRestored = attempt > 0 && cause instanceof RestoreMarkError && !cause.replacement
      if (!options.onWaiting || !(cause instanceof LedgerMissingError || isBeingRestored)) {
        throw error
      }
      if (attempt % attemptsPerReport === 0) {
        options.onWaiting(cause.message)
      }
    }
    await delay(retryIntervalMs)
  }
}

const tryOpenLedger = async (settings: Settings, logger: Logger, options: OpenLedgerOptions): Promise<OpenedStore> => {
  const { eventStore } = settings
  // Opening the store creates the database file if it is missing, so look for another ledger first. If the database is gone but its
  // `-head` file remains, the store reports the data loss itself, unless a restore was moving the files.
  const isLost = (path: string): boolean => existsSync(`${path}-head`) && findStoreWithStagedRestore(path) === undefined
  if (eventStore.kind === 'sqlite' && !existsSync(eventStore.path) && !isLost(eventStore.path)) {
    await assertNoOtherLedger(settings)
  }
  const opened = await openStore(eventStore, { logger, ...options }).catch(async (error: Error) => {
    const reason = error instanceof UnusableStoreFileError ? error.reason : undefined
    if (error instanceof UnreadableLedgerError || reason === 'newerFormat' || reason === 'split') {
      throw toUnusableLedgerError(error)
    }
    throw (await isInvalidStoreUrl(settings.eventStore, error))
      ? new SettingsError([{ variable: 'EVENT_STORE_URL', message: error.message }])
      : prefixWithSetting(error)
  })
  try {
    const otherLedger = await detectOtherLedger(settings, opened.store)
    const isNewOnServer = eventStore.kind === 'eventstoredb' && !(await readLedgerIdentity(opened.store))
    if (isNewOnServer) {
      await assertNoOtherLedger(settings)
    }
    const identity = { sdkAppId: settings.live.sdkAppId, isSandbox: settings.sandbox }
    const problem =
      (await detectWrongPrefix(settings, opened.store)) ??
      otherLedger ??
      findVendorAppMismatch(await initializeLedger(opened.store, identity, () => new Date().toISOString()), settings)
    if (problem) {
      throw new SettingsError([problem])
    }
    if (isNewOnServer) {
      logger.info(`Starting a new ledger at ${describeEventStore(eventStore)}`)
    }
    await opened.bindToLedger?.()
    await loadCursorCipher(opened.store)
    return opened
  } catch (error) {
    await opened.store.close()
    throw error instanceof RestoreMarkError ? toUnusableLedgerError(error) : addSettingNameToStoreError(error)
  }
}

const toUnusableLedgerError = (error: Error): SettingsError => {
  const problem = error instanceof RestoreMarkError && error.replacement ? 'is no longer in use' : 'cannot be read'
  return new SettingsError([{ variable: 'EVENT_STORE_URL', message: `names a ledger that ${problem}. ${error.message}` }], { cause: error })
}

export const assertNoOtherLedger = async (settings: Settings): Promise<void> => {
  const problem = await detectMisplacedLedger(settings)
  if (problem) {
    throw new SettingsError([problem])
  }
}

/** Adds the setting's name to the message of a `StoreUnavailableError`. A store can disappear or deny access even after it was opened. */
export const addSettingNameToStoreError = (error: unknown): unknown =>
  error instanceof StoreUnavailableError ? prefixWithSetting(error) : error

const prefixWithSetting = (error: Error): Error => new Error(`EVENT_STORE_URL: ${error.message}`, { cause: error })
