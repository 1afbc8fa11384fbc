import { statSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { withTimeout } from '#async'
import { consumeCleanShutdownMarker } from '#store/sqlite-file'
import { getLastPositionFilePath, readLastPositionFile, type LastAcknowledgedEvent } from './detect-loss.js'
import { createDamagedFileError } from './errors.js'
import { checkIntegrity, checkIntegrityInWorker, describeCorruption, type BackgroundIntegrityCheck } from './integrity.js'
import { initialFormatVersion, matchesEventsTableSchema } from './schema.js'

export interface IntegrityCheckLimits {
  /** A file up to this size is checked on the calling thread. A larger file is checked in a worker. */
  readonly maxInlineBytes: number
  /**
   * How long opening the file waits for the worker's integrity check. After a clean shutdown, there is no wait, and this value is instead
   * the delay before the check starts.
   */
  readonly waitMs: number
}

const defaultLimits: IntegrityCheckLimits = { maxInlineBytes: 4 * 1024 * 1024, waitMs: 10_000 }

interface PendingIntegrityCheck extends BackgroundIntegrityCheck {
  /** True if the file is unchanged since a clean shutdown, so that only a failing disk could have corrupted it. */
  readonly isTrusted: boolean
}

/**
 * Checks that the file contains every acknowledged event exactly as it was written. Never modifies the file, because any data that SQLite
 * would discard during recovery is evidence and may still be salvageable.
 *
 * @param format The format version of the file.
 * @returns A check that continues in the background, if the file is too large to wait for or is unchanged since a clean shutdown. Returns
 * undefined if the check is complete.
 * @throws UnusableStoreFileError with the reason `damaged`
 */
export const assertStoreIntegrity = async (
  path: string,
  format: number,
  limits = defaultLimits,
): Promise<PendingIntegrityCheck | undefined> => {
  const head = readLastPositionFile(path)
  if (head === 'damaged') {
    const problem = `the position of the last event in ${path} cannot be read from it. If you know that the database is complete, delete this head file`
    throw createDamagedFileError(getLastPositionFilePath(path), problem)
  }
  throwIfCorrupt(path, checkSchemaAndHead(path, format, head))

  const options = { path, lacksChecksums: format < initialFormatVersion }
  if (consumeCleanShutdownMarker(path) === 'intact') {
    const delayedCheck = checkIntegrityInWorker({ ...options, rowsOnly: true }, limits.waitMs)
    delayedCheck.unref()
    return { ...delayedCheck, isTrusted: true }
  }
  if (options.lacksChecksums || getFileSize(path) + getFileSize(`${path}-wal`) <= limits.maxInlineBytes) {
    throwIfCorrupt(path, checkIntegrity(options))
    return undefined
  }
  const check = checkIntegrityInWorker(options)
  const result = await withTimeout(limits.waitMs, () => check.corruption, { fallback: 'timedOut' })
  if (result === 'timedOut') {
    check.unref()
    return { ...check, isTrusted: false }
  }
  throwIfCorrupt(path, result)
  return undefined
}

/** Returns true if the store has a `-head` file, and the event that this file names. */
export const hasAcknowledgedEvents = (path: string): boolean => {
  const head = readLastPositionFile(path)
  return typeof head === 'object' && checkSchemaAndHead(path, initialFormatVersion, head) === undefined
}

const throwIfCorrupt = (path: string, corruption: string | undefined): void => {
  if (corruption !== undefined) {
    throw createDamagedFileError(path, corruption)
  }
}

/** Runs the checks that are fast for a file of any size. Returns a description of the corruption, if there is any. */
const checkSchemaAndHead = (path: string, format: number, head: LastAcknowledgedEvent | 'absent'): string | undefined => {
  try {
    using db = new DatabaseSync(path, { readOnly: true })
    const sql = db.prepare("SELECT sql FROM sqlite_schema WHERE name = 'events'").get()?.['sql']
    if (!matchesEventsTableSchema(String(sql), format)) {
      return sql === undefined ? 'the events table is missing' : 'the schema of the events table was altered'
    }
    if (head === 'absent' || head.position === 0) {
      return undefined
    }
    const lastPosition = Number(db.prepare('SELECT max(position) AS last FROM events').get()?.['last'] ?? 0)
    if (lastPosition < head.position) {
      return `it ends at position ${lastPosition}, but events up to ${head.position} were acknowledged (${getLastPositionFilePath(path)})`
    }
    const checksum = db.prepare('SELECT checksum FROM events WHERE position = ?').get(head.position)?.['checksum']
    if (checksum !== head.checksum) {
      return `the event at position ${head.position} is not the one that was acknowledged (${getLastPositionFilePath(path)})`
    }
    return undefined
  } catch (error) {
    return describeCorruption(error)
  }
}

const getFileSize = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0
