import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Settings } from '#platform/settings'

/** This file is outside `derived/`, so that deleting the read models does not hide a changed prefix. */
const getPath = (dataDir: string): string => join(dataDir, 'event-store-prefix')

/** Returns the `EVENT_STORE_PREFIX` that the service last ran with, an empty string if it had none, or undefined if that is unknown. */
export const readLastUsedPrefix = (dataDir: string): string | undefined =>
  existsSync(getPath(dataDir)) ? readFileSync(getPath(dataDir), 'utf8').trim() : undefined

export const saveLastUsedPrefix = ({ dataDir, eventStore }: Pick<Settings, 'dataDir' | 'eventStore'>): void => {
  if (eventStore.kind !== 'eventstoredb') {
    return
  }
  const { prefix = '' } = eventStore
  if (readLastUsedPrefix(dataDir) !== prefix) {
    writeFileSync(getPath(dataDir), `${prefix}\n`, { mode: 0o600 })
  }
}
