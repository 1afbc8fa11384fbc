import { DatabaseSync } from 'node:sqlite'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { crc32 } from 'node:zlib'

// This file is also the entry point of a worker thread that loads nothing else, so it may import only Node's built-in modules.

export type EventRow = Readonly<Record<'position' | 'revision', number> & Record<'stream' | 'id' | 'type' | 'data' | 'metadata', string>>

/** Computes a checksum of every field in the row, including its position. SQLite does not checksum the database file itself. */
export const computeRowChecksum = ({ position, stream, revision, id, type, data, metadata }: EventRow): number =>
  crc32(`${position}\n${stream}\n${revision}\n${id}\n${type}\n${data}\n${metadata}`)

export interface IntegrityCheckOptions {
  readonly path: string
  /** Set this for a file in format version 1, which has no checksums. Its rows are checked for valid JSON instead. */
  readonly lacksChecksums?: boolean
  /** Skips SQLite's check of the file structure and indexes, which cannot be interrupted and takes tens of seconds per million events. */
  readonly rowsOnly?: boolean
}

const rowsPerBatch = 2_000

/**
 * Checks the file's structure and indexes, verifies every row, and confirms that no position is missing. It only reads, and takes about
 * one second per 100,000 events on a busy machine.
 *
 * @returns A description of the corruption, or undefined if the file is intact.
 * @throws a SQLite error if the file is inaccessible
 */
export const checkIntegrity = ({ path, lacksChecksums = false, rowsOnly = false }: IntegrityCheckOptions): string | undefined => {
  try {
    using db = new DatabaseSync(path, { readOnly: true, timeout: 2_000 })
    const structureResult = rowsOnly ? 'ok' : String(db.prepare('PRAGMA integrity_check(1)').get()?.['integrity_check'])
    return structureResult === 'ok' ? checkRows(db, lacksChecksums) : structureResult.replaceAll('\n', ' ')
  } catch (error) {
    return describeCorruption(error)
  }
}

/** Result codes unrelated to the file's content: access denied, locked, out of memory, or cannot open (sqlite.org/rescode.html). */
const inaccessibleCodes = new Set([3, 5, 6, 7, 14, 23])

/** Describes the corruption behind a read error. Rethrows the error if the file was only inaccessible. */
export const describeCorruption = (error: unknown): string => {
  const { errcode = 0, message } = error as Error & { readonly errcode?: number }
  if (inaccessibleCodes.has(errcode & 0xff)) {
    throw error
  }
  return message
}

const checkRows = (db: DatabaseSync, lacksChecksums: boolean): string | undefined => {
  const checkSql = lacksChecksums ? 'json_valid(data) AND json_valid(metadata)' : 'checksum'
  const columns = `position, stream, revision, id, type, data, metadata, ${checkSql} AS checkValue`
  // Read in batches, because one long read would keep SQLite from checkpointing the write-ahead log.
  const selectBatch = db.prepare(`SELECT ${columns} FROM events WHERE position > ? ORDER BY position LIMIT ${rowsPerBatch}`)
  let lastPosition = 0
  for (;;) {
    const batchStart = lastPosition
    for (const row of selectBatch.iterate(batchStart) as Iterable<unknown> as Iterable<EventRow & { readonly checkValue: number }>) {
      if (row.position !== lastPosition + 1) {
        return `the event at position ${lastPosition + 1} is missing`
      }
      lastPosition = row.position
      if (row.checkValue !== (lacksChecksums ? 1 : computeRowChecksum(row))) {
        return `the event at position ${lastPosition} is corrupt`
      }
    }
    if (lastPosition === batchStart) {
      return undefined
    }
  }
}

export interface BackgroundIntegrityCheck {
  /** Resolves to a description of the corruption, or to undefined if the file is intact or the check was canceled. */
  readonly corruption: Promise<string | undefined>
  /** Returns true if the worker has started and has not exited. */
  readonly isRunning: () => boolean
  /** Lets the process exit even if the check has not finished. */
  readonly unref: () => void
  readonly cancel: () => Promise<void>
}

/** Runs `checkIntegrity` in a worker thread after a delay. */
export const checkIntegrityInWorker = (options: IntegrityCheckOptions, delayMs = 0): BackgroundIntegrityCheck => {
  const { promise: corruption, resolve, reject } = Promise.withResolvers<string | undefined>()
  let worker: Worker | undefined
  // Starting a worker is slow. The delay lets a short CLI command finish without starting one.
  const timer = setTimeout(() => {
    worker = new Worker(new URL(import.meta.url), { workerData: { integrityCheck: options } })
    worker.once('message', resolve).once('error', reject)
    worker.once('exit', () => resolve(undefined))
    if (!timer.hasRef()) {
      worker.unref()
    }
  }, delayMs)
  return {
    corruption,
    isRunning: () => worker !== undefined && worker.threadId !== -1,
    unref: () => void (worker ?? timer).unref(),
    cancel: async () => {
      clearTimeout(timer)
      await worker?.terminate()
      resolve(undefined)
    },
  }
}

const workerInput = workerData as { readonly integrityCheck?: IntegrityCheckOptions } | null
if (!isMainThread && workerInput?.integrityCheck) {
  parentPort?.postMessage(checkIntegrity(workerInput.integrityCheck))
}
