import { statSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as pause } from 'node:timers/promises'
import { consumeCleanShutdownMarker } from '#store/sqlite-file'
import { getHeadFilePath, readHeadFile, type AcknowledgedHead } from './detect-loss.js'
import { createDamagedFileError } from './errors.js'
import { storeFormatVersion, matchesSchema } from './schema.js'
import { checkIntegrity, checkIntegrityInWorker, describeCorruption, type BackgroundIntegrityCheck } from './soundness.js'

export interface IntegrityCheckLimits {
  /** Bytes: a file up to this size is checked right here, without a thread of its own. */
  readonly maxInlineBytes: number
  /** Milliseconds that opening waits for the check of a larger one, and after which one that was closed in good order is checked. */
  readonly waitMs: number
}

const usualPatience: IntegrityCheckLimits = { maxInlineBytes: 32 * 1024 * 1024, waitMs: 10_000 }

interface GoesOn extends BackgroundIntegrityCheck {
  /** There is no reason to doubt the file but that a disk may lose what it holds. */
  readonly isTrusted: boolean
}

/**
 * Checks that the file holds each acknowledged event as it was written. Not a byte of it is changed: the end that SQLite would
 * drop as a repair is evidence, or can still be saved.
 *
 * @param format of the file
 * @returns a check that has found nothing so far and goes on, where the file is too large to wait for its end; or one that comes
 * later, where the file is as it was closed
 * @throws StoreFileRefused `damaged`
 */
export const assertStoreIntegrity = async (path: string, format: number, patience = usualPatience): Promise<GoesOn | undefined> => {
  const head = readHeadFile(path)
  if (head === 'damaged') {
    throw createDamagedFileError(
      getHeadFilePath(path),
      `it does not say how far ${path} has to reach. If that is known to be whole, delete this one`,
    )
  }
  const flaw = flawInReach(path, format, head)
  if (flaw) {
    throw createDamagedFileError(path, flaw)
  }

  const inspection = { path, unchecked: format < storeFormatVersion }
  if (consumeCleanShutdownMarker(path) === 'intact') {
    const later = checkIntegrityInWorker({ ...inspection, rowsOnly: true }, patience.waitMs)
    later.stayBehind()
    return { ...later, isTrusted: true }
  }
  if (inspection.unchecked || sizeOf(path) + sizeOf(`${path}-wal`) <= patience.maxInlineBytes) {
    const found = checkIntegrity(inspection)
    if (found !== undefined) {
      throw createDamagedFileError(path, found)
    }
    return undefined
  }
  const aside = checkIntegrityInWorker(inspection)
  const enough = new AbortController()
  const wait = pause(patience.waitMs, 'goes on' as const, { signal: enough.signal }).catch(() => undefined)
  const found = await Promise.race([aside.flaw, wait])
  enough.abort()
  if (found === 'goes on') {
    aside.stayBehind()
    return { ...aside, isTrusted: false }
  }
  if (found !== undefined) {
    throw createDamagedFileError(path, found)
  }
  return undefined
}

const flawInReach = (path: string, format: number, head: AcknowledgedHead | 'absent' | 'damaged'): string | undefined => {
  try {
    using db = new DatabaseSync(path, { readOnly: true })
    const sql = db.prepare("SELECT sql FROM sqlite_schema WHERE name = 'events'").get()?.['sql']
    if (!matchesSchema(String(sql), format)) {
      return sql === undefined ? 'its table of events is missing' : 'its table of events is not as it was made'
    }
    if (typeof head === 'string' || head.position === 0) {
      return undefined
    }
    const last = Number(db.prepare('SELECT max(position) AS last FROM events').get()?.['last'] ?? 0)
    if (last < head.position) {
      return `it ends at position ${last}, but events up to ${head.position} were acknowledged (${getHeadFilePath(path)})`
    }
    const found = db.prepare('SELECT checksum FROM events WHERE position = ?').get(head.position)?.['checksum']
    return found === head.checksum
      ? undefined
      : `the event at position ${head.position} is not the one that was acknowledged (${getHeadFilePath(path)})`
  } catch (error) {
    return describeCorruption(error)
  }
}

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0
