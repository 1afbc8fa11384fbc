import { resolve } from 'node:path'
import type { Settings } from '#platform/settings'
import { StateFile } from '../common/state-file.js'

/** This file is outside `derived/`, so that deleting the read models does not hide a changed prefix. */
export const getPrefixFilePath = (dataDir: string): string => resolve(dataDir, 'event-store-prefix')

/** Returns the `EVENT_STORE_PREFIX` that the service last ran with, an empty string if it had none, or undefined if that is unknown. */
export const readLastUsedPrefix = (dataDir: string): string | undefined => new StateFile(getPrefixFilePath(dataDir)).read()?.trim()

export const saveLastUsedPrefix = async ({ dataDir, eventStore }: Pick<Settings, 'dataDir' | 'eventStore'>): Promise<void> => {
  if (eventStore.kind !== 'eventstoredb') {
    return
  }
  const { prefix = '' } = eventStore
  if (readLastUsedPrefix(dataDir) !== prefix) {
    await new StateFile(getPrefixFilePath(dataDir)).write(() => `${prefix}\n`)
  }
}

/** Completes the phrase "belongs to a ledger" with the prefix and the way back to it. */
export const describeLastUsedPrefix = (prefix: string): string =>
  prefix === '' ? 'without a prefix: unset it' : `with the prefix ${prefix}: set it to ${prefix}`
