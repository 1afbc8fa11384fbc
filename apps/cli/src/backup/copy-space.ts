import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Settings } from '#platform/settings'
import { assertFreeSpace } from '#store/sqlite-file'

/** Returns the most that a copy of a ledger needs, in bytes. */
export const measureLedgerFile = (file: string): number =>
  statSync(file).size + (statSync(`${file}-wal`, { throwIfNoEntry: false })?.size ?? 0)

/**
 * Checks that a copy fits into a directory. On the disks of the ledger and the inbox, it must also leave the reserve for callbacks.
 * @throws NotEnoughSpaceError
 */
export const assertSpaceForCopy = (
  directory: string,
  bytes: number,
  { dataDir, eventStore }: Pick<Settings, 'dataDir' | 'eventStore'>,
): void => {
  const { dev } = statSync(directory)
  const callbackPaths = eventStore.kind === 'sqlite' ? [dataDir, eventStore.path, dirname(eventStore.path)] : [dataDir]
  const keepsReserve = callbackPaths.some((path) => existsSync(path) && statSync(path).dev === dev)
  assertFreeSpace(directory, bytes, { keepsReserve })
}
