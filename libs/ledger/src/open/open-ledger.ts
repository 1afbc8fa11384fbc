import { lookup } from 'node:dns/promises'
import { existsSync } from 'node:fs'
import type { Logger } from 'pino'
import { loadCursorCipher, StoreUnavailable } from '#store'
import { initializeLedger, readLedgerIdentity } from '#ledger'
import { SettingsError, validateLedgerApp, type EventStoreSettings, type Settings } from '#platform/settings'
import { findOtherLedger } from './find-other-ledger.js'
import { openStore, type OpenedStore, type OpenStoreOptions } from './open-store.js'

/**
 * Opens the ledger that the settings name, and begins it where there is none yet.
 * @param waiting see `openStore`
 * @throws SettingsError when it records the rooms of another vendor, which an empty one would end, or when the settings may mean another ledger
 * @throws Error naming the setting when the store cannot be opened
 */
export const openLedger = async (settings: Settings, logger: Logger, waiting?: OpenStoreOptions['waiting']): Promise<OpenedStore> => {
  const { eventStore } = settings
  // A file is made when it is opened. The store itself reports the remains of a lost one.
  if (eventStore.kind === 'sqlite' && !existsSync(eventStore.path) && !existsSync(`${eventStore.path}-head`)) {
    await assertNoOther(settings)
  }
  const opened = await openStore(eventStore, { logger, waiting }).catch(async (error: Error) => {
    throw (await isWrongAddress(settings.eventStore, error))
      ? new SettingsError([{ variable: 'EVENT_STORE_URL', message: error.message }])
      : namingStore(error)
  })
  try {
    if (eventStore.kind === 'eventstoredb' && !(await readLedgerIdentity(opened.store))) {
      await assertNoOther(settings)
    }
    const ours = { sdkAppId: settings.live.sdkAppId, isSandbox: settings.sandbox }
    const problem = validateLedgerApp(await initializeLedger(opened.store, ours, () => new Date().toISOString()), settings)
    if (problem) {
      throw new SettingsError([problem])
    }
    await loadCursorCipher(opened.store)
    return opened
  } catch (error) {
    await opened.store.close()
    throw withStoreSettingHint(error)
  }
}

const assertNoOther = async (settings: Settings): Promise<void> => {
  const problem = await findOtherLedger(settings)
  if (problem) {
    throw new SettingsError([problem])
  }
}

/** A store can also be lost, or deny access, after it was opened: the message names the setting then too. */
export const withStoreSettingHint = (error: unknown): unknown => (error instanceof StoreUnavailable ? namingStore(error) : error)

const namingStore = (error: Error): Error => new Error(`EVENT_STORE_URL: ${error.message}`, { cause: error })

/** A connection string that the driver refuses, or whose hosts have no address: of a cluster one node is enough. */
const isWrongAddress = async (eventStore: EventStoreSettings, { name }: Error): Promise<boolean> => {
  if (eventStore.kind === 'sqlite') {
    return false
  }
  if (name === 'InvalidConnectionString') {
    return true
  }
  const hosts = /^[^:]+:\/\/(?:.*@)?([^/?]*)/s.exec(eventStore.connectionString)?.[1]?.split(',') ?? []
  const found = await Promise.allSettled(hosts.map((host) => lookup(host.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''))))
  return found.every(({ status }) => status === 'rejected')
}
