import { rmSync } from 'node:fs'

/** Returns where `room-ledger restore` prepares its copy of a backup before the copy replaces the store. */
export const getStagedRestorePath = (storePath: string): string => `${storePath}-restoring`

/** Deletes that copy and its companion files. The caller must hold the store's lock. */
export const removeStagedRestore = (storePath: string): void => {
  for (const suffix of ['', '-wal', '-shm', '-journal', '-head', '-seal', '-lock']) {
    rmSync(getStagedRestorePath(storePath) + suffix, { force: true })
  }
}
