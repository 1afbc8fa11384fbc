// A restore moves the store's files to another directory before it puts the new store in place. If it is killed, someone may bring back
// only the main file, which lacks the events in the write-ahead log.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { hasAcknowledgedEvents } from './assert-integrity.js'
import { UnusableStoreFileError } from './errors.js'
import { getRestorePlanPath, getStagedRestorePath } from './staged-restore.js'

/** The name of the store in a backup, and in the directory to which a restore moves it. */
export const backupStoreName = 'room-ledger.db'

/** The part of a restore's plan that says where the old store goes. */
export interface StoreMove {
  /** The result of `identifyFile` for the store that is replaced, if there is one. */
  readonly oldFileId: string | undefined
  /**
   * True if the replaced store had nothing in a `-wal` or `-head` file, so that its main file alone is complete. That is the case for a
   * file that was copied into place, until the service opens it. Plans of releases before 0.14.0 lack this field.
   */
  readonly isSingleFile?: boolean | undefined
  /** The directory that receives the existing data. */
  readonly destination?: string | undefined
}

/** Returns an ID that survives a rename, and that differs for a file that someone has put in its place. Undefined if there is no file. */
export const identifyFile = (path: string): string | undefined => {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false })
  return stats && `${stats.ino} ${stats.birthtimeNs}`
}

/** Any reader of a store can leave an empty write-ahead log behind, which is as good as none. */
const hasContent = (path: string): boolean => existsSync(path) && statSync(path).size > 0

const companionSuffixes = ['-wal', '-head']

export const isSingleFileStore = (storePath: string): boolean => !companionSuffixes.some((suffix) => hasContent(storePath + suffix))

/** Returns true if the store lacks a companion file that the restore has moved. */
const isStoreSplit = (storePath: string, { destination, oldFileId }: StoreMove): boolean => {
  if (destination === undefined) {
    return false
  }
  const movedPath = join(destination, backupStoreName)
  // A move to another file system begins with copies, which may be unfinished. The original is complete while it has every event.
  if (existsSync(movedPath) && identifyFile(storePath) === oldFileId && hasAcknowledgedEvents(storePath)) {
    return false
  }
  return companionSuffixes.some((suffix) => hasContent(movedPath + suffix) && !hasContent(storePath + suffix))
}

/** Says what is wrong with a store that lacks its companion files, and where its main file belongs. */
const describeSplitStore = (storePath: string, destination: string): string => {
  const movedPath = join(destination, backupStoreName)
  const remedy = existsSync(movedPath)
    ? `The complete ledger already exists at ${movedPath}. Move ${storePath} to another directory, and repeat room-ledger restore`
    : `Move it to ${movedPath} again, and repeat room-ledger restore. To keep the old ledger instead, leave it in place, and move the -wal and -head files of that directory to ${storePath}-wal and ${storePath}-head`
  return `${storePath} was put back without its other files after an interrupted restore. ${remedy}`
}

/** Says what is wrong if only a part of the store has come back from an interrupted restore. Returns undefined otherwise. */
export const findSplit = (storePath: string): string | undefined => {
  const planPath = getRestorePlanPath(storePath)
  if (![storePath, getStagedRestorePath(storePath), planPath].every((path) => existsSync(path))) {
    return undefined
  }
  const move = readMove(planPath)
  if (move?.destination !== undefined && isReadable(move.destination)) {
    return isStoreSplit(storePath, move) ? describeSplitStore(storePath, move.destination) : undefined
  }
  // The plan or the destination is unreadable, as after a restore by root or in another container. The `-head` file is then the only
  // evidence.
  const isCompleteOriginal = move?.isSingleFile && identifyFile(storePath) === move.oldFileId
  if (isCompleteOriginal || hasAcknowledgedEvents(storePath)) {
    return undefined
  }
  // Unlike `describeSplitStore`, this must not tell the operator to move the store's main file to the destination. The destination may
  // already contain the old store's main file, which the move would overwrite.
  const destination = move?.destination ?? `the "destination" in ${planPath}`
  return `${storePath} may lack files that an interrupted restore has moved to ${destination}, which this process cannot read. If this file is a copy, move it to another directory first. Repeat room-ledger restore with access to the restore's destination. If that directory is gone, move ${storePath} away, and repeat room-ledger restore`
}

/**
 * Call this before SQLite opens the file for writing, because it would start a new write-ahead log in place of the missing one.
 * @throws UnusableStoreFileError if only a part of the store has come back from an interrupted restore
 */
export const assertStoreNotSplit = (storePath: string): void => {
  const problem = findSplit(storePath)
  if (problem !== undefined) {
    throw new UnusableStoreFileError('split', problem)
  }
}

const readMove = (planPath: string): StoreMove | undefined => {
  try {
    return JSON.parse(readFileSync(planPath, 'utf8')) as StoreMove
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
