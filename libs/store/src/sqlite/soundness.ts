import { DatabaseSync } from 'node:sqlite'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { crc32 } from 'node:zlib'

// Runs in a thread of its own too, which loads this file alone: so it imports nothing but Node's modules.

export type EventRow = Readonly<Record<'position' | 'revision', number> & Record<'stream' | 'id' | 'type' | 'data' | 'metadata', string>>

/** Over all that a row holds, its place included. SQLite itself keeps no checksums of its file. */
export const computeRowChecksum = ({ position, stream, revision, id, type, data, metadata }: EventRow): number =>
  crc32(`${position}\n${stream}\n${revision}\n${id}\n${type}\n${data}\n${metadata}`)

export interface IntegrityCheckOptions {
  readonly path: string
  /** Without checksums: a file of format 1 has none. */
  readonly unchecked?: boolean
  /** Without a look at structure and indexes, in which SQLite cannot be interrupted: tens of seconds for a million events. */
  readonly rowsOnly?: boolean
}

const rowsASlice = 2_000

/**
 * Checks the whole file: structure, indexes, that no position is missing, and every row. About a second for 100,000 events on
 * a busy machine. Reads only.
 *
 * @returns what is wrong
 * @throws SQLite's error when the file cannot be reached
 */
export const checkIntegrity = ({ path, unchecked = false, rowsOnly = false }: IntegrityCheckOptions): string | undefined => {
  try {
    using db = new DatabaseSync(path, { readOnly: true, timeout: 2_000 })
    const check = rowsOnly ? 'ok' : String(db.prepare('PRAGMA integrity_check(1)').get()?.['integrity_check'])
    return check === 'ok' ? flawInRows(db, unchecked) : check.replaceAll('\n', ' ')
  } catch (error) {
    return describeCorruption(error)
  }
}

/** Result codes that say nothing of a file's content: denied, locked, out of memory, not opened (sqlite.org/rescode.html). */
const outOfReach = new Set([3, 5, 6, 7, 14, 23])

/** What an error in reading says is wrong with the file. @throws the error, when the file could only not be reached */
export const describeCorruption = (error: unknown): string => {
  const { errcode = 0, message } = error as Error & { readonly errcode?: number }
  if (outOfReach.has(errcode & 0xff)) {
    throw error
  }
  return message
}

const flawInRows = (db: DatabaseSync, unchecked: boolean): string | undefined => {
  // In slices: one long read would keep SQLite from emptying the write-ahead log.
  const columns = `position, stream, revision, id, type, data, metadata, ${unchecked ? 'json_valid(data) AND json_valid(metadata)' : 'checksum'} AS proof`
  const slice = db.prepare(`SELECT ${columns} FROM events WHERE position > ? ORDER BY position LIMIT ${rowsASlice}`)
  for (let last = 0; ;) {
    const before = last
    for (const row of slice.iterate(last)) {
      const stored = row as unknown as EventRow & { readonly proof: number }
      if (stored.position !== last + 1) {
        return `the event at position ${last + 1} is missing`
      }
      last = stored.position
      if (stored.proof !== (unchecked ? 1 : computeRowChecksum(stored))) {
        return `the event at position ${last} is not as it was written`
      }
    }
    if (last === before) {
      return undefined
    }
  }
}

export type BackgroundIntegrityCheck = ReturnType<typeof checkIntegrityInWorker>

/** The same after some milliseconds, in a thread of its own. `stayBehind`: from then on it does not keep the process from ending. */
export const checkIntegrityInWorker = (inspection: IntegrityCheckOptions, afterMs = 0) => {
  const { promise: flaw, resolve, reject } = Promise.withResolvers<string | undefined>()
  let worker: Worker | undefined
  // A thread takes time to start: a short command ends without one.
  const timer = setTimeout(() => {
    worker = new Worker(new URL(import.meta.url), { workerData: { inspection } })
    worker.once('message', resolve).once('error', reject)
    worker.once('exit', () => resolve(undefined))
    if (!timer.hasRef()) {
      worker.unref()
    }
  }, afterMs)
  return {
    flaw,
    /** Its thread has begun, and has not ended. */
    isRunning: (): boolean => worker !== undefined && worker.threadId !== -1,
    stayBehind: () => void (worker ?? timer).unref(),
    end: async (): Promise<void> => {
      clearTimeout(timer)
      await worker?.terminate()
      resolve(undefined)
    },
  }
}

const given = workerData as { readonly inspection?: IntegrityCheckOptions } | null
if (!isMainThread && given?.inspection) {
  parentPort?.postMessage(checkIntegrity(given.inspection))
}
