/**
 * Once the old ledger has been moved, only the staged copy has its later decisions. A restore therefore writes a plan before it moves
 * anything, from which the next run can finish the work.
 */
import { existsSync, readFileSync, statSync } from 'node:fs'
import type { RestoreRecord } from '#audit'
import { replaceFileAtomicallySync } from '#files'
import { findSplit, getRestorePlanPath, getStagedRestorePath, identifyFile, type StoreMove } from '#store/sqlite'
import { getBackupFiles } from '../backup/backup-directory.js'
import type { RestoreRequest } from './stage-backup.js'

export interface RestorePlan extends StoreMove {
  /** The result of `identifyRequest`. */
  readonly requestId: string
  /** The result of `identifyFile` for the staged copy. */
  readonly newFileId: string | undefined
  readonly eventCount: number
  readonly isKeyReplaced: boolean
  /** The report on the decisions that were carried over. */
  readonly description: string
  readonly restore: RestoreRecord | undefined
}

/** Returns the same ID for two runs that restore the same backup for the same reason. */
export const identifyRequest = ({ directory, reason }: RestoreRequest): string => {
  const { size, mtimeMs } = statSync(getBackupFiles(directory).ledger)
  return JSON.stringify([directory, size, mtimeMs, reason])
}

export const writeRestorePlan = (ledgerFile: string, plan: RestorePlan): void =>
  replaceFileAtomicallySync(getRestorePlanPath(ledgerFile), JSON.stringify(plan))

export const readRestorePlan = (ledgerFile: string): RestorePlan | undefined => {
  const path = getRestorePlanPath(ledgerFile)
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as RestorePlan) : undefined
}

/**
 * Tells from the files how far a restore has come.
 * - `not-begun`: the old ledger is still in place, so the destination has only copies.
 * - `moving`: the old ledger has left, and the staged copy has not yet replaced it.
 * - `in-place`: the staged copy has become the ledger. The service has not opened it since, because that deletes the plan.
 * - `split`: someone has put a main file back, but may have left the old ledger's other files in the destination.
 * - `outdated`: something other than this restore has changed the files.
 */
export const getRestoreStage = (ledgerFile: string, plan: RestorePlan): 'not-begun' | 'moving' | 'in-place' | 'split' | 'outdated' => {
  const fileId = identifyFile(ledgerFile)
  if (!existsSync(getStagedRestorePath(ledgerFile))) {
    return fileId === plan.newFileId ? 'in-place' : 'outdated'
  }
  if (fileId === undefined) {
    return 'moving'
  }
  if (findSplit(ledgerFile) !== undefined) {
    return 'split'
  }
  return fileId === plan.oldFileId ? 'not-begun' : 'outdated'
}
