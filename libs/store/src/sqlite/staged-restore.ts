import { rmSync } from 'node:fs'
import { sqliteFileSuffixes } from '#formats'

/** Returns the temporary path to which `room-ledger restore` copies a backup before it replaces the store. */
export const getStagedRestorePath = (storePath: string): string => `${storePath}-restoring`

/** Deletes the temporary copy made by `room-ledger restore`, and its companion files. The caller must hold the store's lock. */
export const removeStagedRestore = (storePath: string): void => removeStoreFiles(getStagedRestorePath(storePath))

/** Deletes a temporary store and its companion files. */
export const removeStoreFiles = (path: string): void => {
  for (const suffix of sqliteFileSuffixes) {
    rmSync(path + suffix, { force: true })
  }
}
