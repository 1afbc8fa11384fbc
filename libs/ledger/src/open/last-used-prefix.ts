import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Settings } from '#platform/settings'

/** This file is outside `derived/`, so that deleting the read models does not hide a changed prefix. */
export const getPrefixFilePath = (dataDir: string): string => resolve(dataDir, 'event-store-prefix')

/** Returns the `EVENT_STORE_PREFIX` that the service last ran with, an empty string if it had none, or undefined if that is unknown. */
export const readLastUsedPrefix = (dataDir: string): string | undefined =>
  existsSync(getPrefixFilePath(dataDir)) ? readFileSync(getPrefixFilePath(dataDir), 'utf8').trim() : undefined

export const saveLastUsedPrefix = ({ dataDir, eventStore }: Pick<Settings, 'dataDir' | 'eventStore'>): void => {
  if (eventStore.kind !== 'eventstoredb') {
    return
  }
  const { prefix = '' } = eventStore
  if (readLastUsedPrefix(dataDir) !== prefix) {
    writeFileSync(getPrefixFilePath(dataDir), `${prefix}\n`, { mode: 0o600 })
  }
}

/** Completes the phrase "belongs to a ledger" with the prefix and the way back to it. */
export const describeLastUsedPrefix = (prefix: string): string =>
  prefix === '' ? 'without a prefix: unset it' : `with the prefix ${prefix}: set it to ${prefix}`
