import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { StoreUnavailableError, type JsonObject, type RecordedEvent } from '#store'
import { translateSqliteError } from './errors.js'
import { computeRowChecksum, type EventRow } from './integrity.js'
import { isFileReplacedError } from './replaced-file.js'
import { parseStoredId } from './repeated-ids.js'
import { hasRevisionGapBefore } from './revision-gaps.js'

/** Reading a page blocks the event loop, so pages are limited in both row count and size. */
const maxRowsPerLogPage = 500
/** The events of an old stream are scattered across the file, so each one may need its own disk read. */
const maxRowsPerStreamPage = 100
const maxCharactersPerPage = 2 * 1024 * 1024
/** Limits how much of the log one page scans for matching streams. */
const maxPositionsPerPage = 5_000

export interface StreamPage {
  readonly events: readonly RecordedEvent[]
  /** True if the page reached its row or size limit. More events may then follow, even if fewer were returned than requested. */
  readonly more: boolean
}

export interface LogPage {
  readonly events: readonly RecordedEvent[]
  /** The log has been scanned up to this position. */
  readonly position: number
}

/** Synchronous reads. Each one is small enough to run on the event loop. */
export interface SqliteLogReader {
  /** Returns the position of the last event, or -1 if the log is empty. */
  readonly head: () => number
  readonly streamPage: (stream: string, direction: 'forwards' | 'backwards', from: number, limit: number) => StreamPage
  /** Returns the stream's events at the given revisions, in ascending order. */
  readonly revisionsPage: (stream: string, revisions: readonly number[]) => StreamPage
  /** Returns the revision of the stream's last event, or -1 if the stream is empty. */
  readonly revisionOf: (stream: string) => number
  readonly hasEvent: (stream: string, id: string) => boolean
  /** Returns the newest event across all streams whose name starts with one of the prefixes. */
  readonly lastEvent: (prefixes: readonly string[]) => RecordedEvent | undefined
  /** Scans the log from `after` (exclusive) toward `end` (inclusive), and stops early at the page limits. */
  readonly logPage: (after: number, end: number, prefixes: readonly string[] | undefined, limit: number) => LogPage
}

export const createSqliteLogReader = (db: DatabaseSync): SqliteLogReader => {
  const selectHead = db.prepare('SELECT max(position) AS head FROM events')
  const selectForward = prepareEventQuery(db, 'stream = ? AND revision >= ?', 'revision')
  const selectBackward = prepareEventQuery(db, 'stream = ? AND revision <= ?', 'revision DESC')
  const selectRevisions = prepareEventQuery(db, 'stream = ? AND revision IN (SELECT value FROM json_each(?))', 'revision')
  const selectLastRevision = db.prepare('SELECT max(revision) AS revision FROM events WHERE stream = ?')
  const selectById = db.prepare('SELECT 1 FROM events WHERE stream = ? AND id = ?')
  const getLogQuery = createLogQueryCache(db)

  return {
    head: () => Number(selectHead.get()?.['head'] ?? -1),
    streamPage: (stream, direction, from, limit) => {
      const isForward = direction === 'forwards'
      const rows = (isForward ? selectForward : selectBackward).iterate(stream, from, Math.min(limit, maxRowsPerStreamPage))
      return readPage(rows, maxRowsPerStreamPage, ({ revision, position }, previous) => {
        if (previous) {
          return revision === previous.revision + (isForward ? 1 : -1) || hasRevisionGapBefore(db, isForward ? position : previous.position)
        }
        // A backward read may start beyond the end of the stream.
        return !isForward || revision === from || hasRevisionGapBefore(db, position)
      })
    },
    revisionsPage: (stream, revisions) =>
      readPage(selectRevisions.iterate(stream, JSON.stringify(revisions), maxRowsPerStreamPage), maxRowsPerStreamPage, () => true),
    revisionOf: (stream) => Number(selectLastRevision.get(stream)?.['revision'] ?? -1),
    hasEvent: (stream, id) => selectById.get(stream, id) !== undefined,
    lastEvent: (prefixes) => {
      const selectNewest = prepareEventQuery(db, buildPrefixCondition(prefixes.length), 'position DESC')
      return readPage(selectNewest.iterate(...prefixes, 1), 1, () => true).events[0]
    },
    logPage: (after, end, prefixes, limit) => {
      const scanStart = Math.max(after, 0)
      const scanEnd = Math.min(end, scanStart + maxPositionsPerPage)
      const rows = getLogQuery(prefixes?.length).iterate(after, scanEnd, ...(prefixes ?? []), Math.min(limit, maxRowsPerLogPage))
      // Only an unfiltered read can detect missing positions.
      const { events, more } = readPage(
        rows,
        maxRowsPerLogPage,
        ({ position }, previous) => prefixes !== undefined || position === (previous?.position ?? BigInt(scanStart)) + 1n,
      )
      return { events, position: more ? Number(events.at(-1)!.position) : scanEnd }
    },
  }
}

/** Builds the SQL condition for stream name prefixes. It uses `instr`, because `LIKE` would treat `%` and `_` in a prefix as wildcards. */
const buildPrefixCondition = (prefixCount: number): string =>
  Array.from({ length: prefixCount }, () => 'instr(stream, ?) = 1').join(' OR ') || 'false'

/**
 * The query's last parameter is the limit. It is written as `+?`, because with a bare `?`, SQLite would recompute the query plan for each
 * value.
 */
const prepareEventQuery = (db: DatabaseSync, where: string, order: string): StatementSync => {
  const columns = 'position, stream, revision, id, type, data, metadata, checksum'
  const statement = db.prepare(`SELECT ${columns} FROM events WHERE ${where} ORDER BY ${order} LIMIT +?`)
  statement.setReturnArrays(true)
  return statement
}

const createLogQueryCache = (db: DatabaseSync): ((prefixCount: number | undefined) => StatementSync) => {
  const statements = new Map<number | undefined, StatementSync>()
  return (prefixCount) => {
    const cached = statements.get(prefixCount)
    if (cached) {
      return cached
    }
    const streamCondition = prefixCount === undefined ? 'true' : buildPrefixCondition(prefixCount)
    const statement = prepareEventQuery(db, `position > ? AND position <= ? AND (${streamCondition})`, 'position')
    statements.set(prefixCount, statement)
    return statement
  }
}

type RowTuple = readonly [
  position: number,
  stream: string,
  revision: number,
  id: string,
  type: string,
  data: string,
  metadata: string,
  checksum: number,
]

/** Thrown when a read finds corrupt data in the file, so that incorrect events are never returned. */
export class StoreCorruptedError extends StoreUnavailableError {}

const readPage = (
  rows: Iterable<unknown>,
  maxRows: number,
  isContiguous: (event: RecordedEvent, previous: RecordedEvent | undefined) => boolean,
): StreamPage => {
  const events: RecordedEvent[] = []
  let characters = 0
  for (const [position, stream, revision, id, type, data, metadata, checksum] of rows as Iterable<RowTuple>) {
    const event = parseRow({ position, stream, revision, id, type, data, metadata }, checksum)
    if (!isContiguous(event, events.at(-1))) {
      throw new StoreCorruptedError(`SQLite store: events are missing before position ${event.position}`)
    }
    events.push(event)
    characters += data.length + metadata.length
    if (characters > maxCharactersPerPage) {
      return { events, more: true }
    }
  }
  return { events, more: events.length === maxRows }
}

const parseRow = (row: EventRow, checksum: number): RecordedEvent => {
  const { id, type, stream, revision, position, data, metadata } = row
  if (computeRowChecksum(row) !== checksum) {
    throw new StoreCorruptedError(`SQLite store: the event at position ${position} is corrupt`)
  }
  return {
    id: parseStoredId(id, revision),
    type,
    stream,
    revision,
    position: BigInt(position),
    data: JSON.parse(data) as JsonObject,
    metadata: JSON.parse(metadata) as JsonObject,
  }
}

/**
 * Wraps a reader with error handling. The wrapper rejects reads once the store is closed, reports corruption, and converts errors to those
 * of the `EventStore` port.
 *
 * @param getReader Returns the current reader, which changes when the file is replaced.
 * @param reconnect Reopens the file. A reader in another thread needs it, because the writer may replace the file at any time.
 */
export const wrapReaderWithErrorHandling = (
  getReader: () => SqliteLogReader,
  assertOpen: () => void,
  onCorruption: (error: StoreCorruptedError) => void = () => undefined,
  reconnect?: () => void,
): SqliteLogReader => {
  const readFromCurrentFile = <Result>(read: (reader: SqliteLogReader) => Result): Result => {
    try {
      return read(getReader())
    } catch (error) {
      if (!reconnect || !isFileReplacedError(error)) {
        throw error
      }
      reconnect()
      return readFromCurrentFile(read)
    }
  }
  const guard =
    <Args extends readonly unknown[], Result>(read: (reader: SqliteLogReader, ...args: Args) => Result) =>
    (...args: Args): Result => {
      assertOpen()
      try {
        return readFromCurrentFile((reader) => read(reader, ...args))
      } catch (error) {
        if (error instanceof StoreCorruptedError) {
          onCorruption(error)
        }
        throw translateSqliteError(error)
      }
    }
  return {
    head: guard((reader) => reader.head()),
    revisionOf: guard((reader, stream: string) => reader.revisionOf(stream)),
    hasEvent: guard((reader, stream: string, id: string) => reader.hasEvent(stream, id)),
    lastEvent: guard((reader, prefixes: readonly string[]) => reader.lastEvent(prefixes)),
    streamPage: guard((reader, ...args: Parameters<SqliteLogReader['streamPage']>) => reader.streamPage(...args)),
    revisionsPage: guard((reader, stream: string, revisions: readonly number[]) => reader.revisionsPage(stream, revisions)),
    logPage: guard((reader, ...args: Parameters<SqliteLogReader['logPage']>) => reader.logPage(...args)),
  }
}
