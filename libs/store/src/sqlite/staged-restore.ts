import { existsSync, readlinkSync, realpathSync, rmSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { sqliteFileSuffixes } from '#formats'

/** Returns the temporary path to which `room-ledger restore` copies a backup before it replaces the store. */
export const getStagedRestorePath = (storePath: string): string => `${storePath}-restoring`

/**
 * Returns the store's path if a restore has left its temporary copy there. If that path is a symbolic link, this is the link's target,
 * which may have been moved away.
 */
export const findStoreWithStagedRestore = (storePath: string): string | undefined => {
  const paths = [storePath, ...listLinkTarget(storePath)]
  return paths.find((path) => existsSync(getStagedRestorePath(path)))
}

const listLinkTarget = (path: string): readonly string[] => {
  try {
    return [resolve(realpathSync(dirname(path)), readlinkSync(path))]
  } catch {
    // The path is not a link.
    return []
  }
}

/** Returns the path of the file from which `room-ledger restore` finishes its work after an interruption. */
export const getRestorePlanPath = (storePath: string): string => `${getStagedRestorePath(storePath)}.json`

/** Deletes the temporary copy made by `room-ledger restore`, its companion files, and its plan. The caller must hold the store's lock. */
export const removeStagedRestore = (storePath: string): void => {
  // The plan goes first, because it vouches for the copy.
  const planPath = getRestorePlanPath(storePath)
  rmSync(planPath, { force: true })
  rmSync(`${planPath}.new`, { force: true })
  removeStoreFiles(getStagedRestorePath(storePath))
}

/** Deletes a temporary store and its companion files. */
export const removeStoreFiles = (path: string): void => {
  for (const suffix of sqliteFileSuffixes) {
    rmSync(path + suffix, { force: true })
  }
}
