// A restore moves the store's files to another directory before it puts the new store in place. If it is killed, someone may bring back
// only the main file, which lacks the events in the write-ahead log.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { UnusableStoreFileError } from './errors.js'
import { getRestorePlanPath, getStagedRestorePath } from './staged-restore.js'

/** The name of the store in a backup, and in the directory to which a restore moves it. */
export const backupStoreName = 'room-ledger.db'

/** Any reader of a store can leave an empty write-ahead log behind, which is as good as none. */
const hasContent = (path: string): boolean => existsSync(path) && statSync(path).size > 0

/** Returns true if `destination` has a companion file that the store lacks. */
export const hasFilesLeftIn = (destination: string, storePath: string): boolean =>
  ['-wal', '-head'].some((suffix) => hasContent(join(destination, backupStoreName + suffix)) && !hasContent(storePath + suffix))

/** Says what is wrong with a store that lacks its companion files, and where its main file belongs. */
export const describeSplitStore = (storePath: string, destination: string): string => {
  const movedPath = join(destination, backupStoreName)
  const remedy = existsSync(movedPath)
    ? `The complete ledger already exists at ${movedPath}. Move ${storePath} to another directory`
    : `Move it to ${movedPath} again`
  return `${storePath} was put back without its other files after an interrupted restore. ${remedy}, and repeat room-ledger restore. To keep the old ledger instead, bring back all of ${movedPath}*`
}

/**
 * Call this before SQLite opens the file, because it would create an empty write-ahead log in place of the missing one.
 * @throws UnusableStoreFileError if only a part of the store has come back from an interrupted restore
 */
export const assertStoreNotSplit = (storePath: string): void => {
  const planPath = getRestorePlanPath(storePath)
  if (![storePath, getStagedRestorePath(storePath), planPath].every((path) => existsSync(path))) {
    return
  }
  const destination = readDestination(planPath)
  // A restore that ran as root, or in another container, can leave files that this process cannot read.
  const isSplit =
    destination !== undefined && isReadable(destination) ? hasFilesLeftIn(destination, storePath) : !existsSync(`${storePath}-head`)
  if (isSplit) {
    throw new UnusableStoreFileError('split', describeSplitStore(storePath, destination ?? `(the "destination" in ${planPath})`))
  }
}

const readDestination = (planPath: string): string | undefined => {
  try {
    return (JSON.parse(readFileSync(planPath, 'utf8')) as { readonly destination?: string }).destination
  } catch {
    return undefined
  }
}

const isReadable = (directory: string): boolean => {
  try {
    readdirSync(directory)
    return true
  } catch {
    return false
  }
}
