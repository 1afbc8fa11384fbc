import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { StoreUnavailable, type JsonObject, type RecordedEvent } from '#store'
import { computeRowChecksum, type EventRow } from './soundness.js'
import { translateSqliteError } from './errors.js'

/** Reading a page stops the process for that long: so it is kept small, in rows and in bytes. */
const rowsAPage = 500
const charactersAPage = 2 * 1024 * 1024
/** How much of the log one page may search for the streams that are asked for. */
const positionsAPage = 5_000

export interface StreamPage {
  readonly events: readonly RecordedEvent[]
  /** There may be more, though fewer than asked for were given. */
  readonly more: boolean
}

export interface LogPage {
  readonly events: readonly RecordedEvent[]
  /** Everything up to this position has been looked at. */
  readonly position: number
}

export type SqliteLogReader = ReturnType<typeof createSqliteLogReader>

export const createSqliteLogReader = (db: DatabaseSync) => {
  const head = db.prepare('SELECT max(position) AS head FROM events')
  const forwards = selectEvents(db, 'stream = ? AND revision >= ?', 'revision')
  const backwards = selectEvents(db, 'stream = ? AND revision <= ?', 'revision DESC')
  const last = db.prepare('SELECT max(revision) AS revision FROM events WHERE stream = ?')
  const one = db.prepare('SELECT 1 FROM events WHERE stream = ? AND id = ?')
  const log = logStatements(db)

  return {
    /** Position of the last event; -1 when there is none. */
    head: (): number => Number(head.get()?.['head'] ?? -1),
    streamPage: (stream: string, direction: 'forwards' | 'backwards', from: number, limit: number): StreamPage => {
      const [statement, step] = direction === 'forwards' ? ([forwards, 1] as const) : ([backwards, -1] as const)
      const first = direction === 'forwards' ? from : undefined
      return takePage(
        statement.iterate(stream, from, Math.min(limit, rowsAPage)),
        ({ revision }, before) => revision === (before ? before.revision + step : (first ?? revision)),
      )
    },
    /** Of the stream's last event; -1 when there is none. */
    revisionOf: (stream: string): number => Number(last.get(stream)?.['revision'] ?? -1),
    holds: (stream: string, id: string): boolean => one.get(stream, id) !== undefined,
    lastOf: (prefixes: readonly string[]): RecordedEvent | undefined => {
      const newest = selectEvents(db, anyOf(prefixes.length), 'position DESC')
      return takePage(newest.iterate(...prefixes, 1), () => true).events[0]
    },
    /** Looks through the log from `after` (exclusive) to `end` (inclusive), or a part of the way. */
    logPage: (after: number, end: number, prefixes: readonly string[] | undefined, limit: number): LogPage => {
      const last = Math.min(end, Math.max(after, 0) + positionsAPage)
      const { events, more } = takePage(
        log(prefixes?.length).iterate(after, last, ...(prefixes ?? []), Math.min(limit, rowsAPage)),
        ({ position }, before) => prefixes !== undefined || position === (before?.position ?? BigInt(Math.max(after, 0))) + 1n,
      )
      return { events, position: more ? Number(events.at(-1)!.position) : last }
    },
  }
}

/** `instr` compares characters, not patterns: a prefix may hold any. */
const anyOf = (prefixes: number): string => Array.from({ length: prefixes }, () => 'instr(stream, ?) = 1').join(' OR ') || 'false'

/** Its last parameter is the limit. SQLite would plan the statement anew for each value of a bare `LIMIT ?`. */
const selectEvents = (db: DatabaseSync, where: string, order: string): StatementSync => {
  const columns = 'position, stream, revision, id, type, data, metadata, checksum'
  const statement = db.prepare(`SELECT ${columns} FROM events WHERE ${where} ORDER BY ${order} LIMIT +?`)
  statement.setReturnArrays(true)
  return statement
}

const logStatements = (db: DatabaseSync): ((prefixes: number | undefined) => StatementSync) => {
  const prepared = new Map<number | undefined, StatementSync>()
  return (prefixes) => {
    const known = prepared.get(prefixes)
    if (known) {
      return known
    }
    const wanted = prefixes === undefined ? 'true' : anyOf(prefixes)
    const statement = selectEvents(db, `position > ? AND position <= ? AND (${wanted})`, 'position')
    prepared.set(prefixes, statement)
    return statement
  }
}

type Row = readonly [
  position: number,
  stream: string,
  revision: number,
  id: string,
  type: string,
  data: string,
  metadata: string,
  checksum: number,
]

/** The file does not hold what was written: no answer is better than a wrong one. */
export class StoreCorrupted extends StoreUnavailable {}

const takePage = (rows: Iterable<unknown>, follows: (event: RecordedEvent, before: RecordedEvent | undefined) => boolean): StreamPage => {
  const events: RecordedEvent[] = []
  let characters = 0
  for (const [position, stream, revision, id, type, data, metadata, checksum] of rows as Iterable<Row>) {
    const event = toEvent({ position, stream, revision, id, type, data, metadata }, checksum)
    if (!follows(event, events.at(-1))) {
      throw new StoreCorrupted(`SQLite store: events are missing before position ${event.position}`)
    }
    events.push(event)
    characters += data.length + metadata.length
    if (characters > charactersAPage) {
      return { events, more: true }
    }
  }
  return { events, more: events.length === rowsAPage }
}

const toEvent = (row: EventRow, checksum: number): RecordedEvent => {
  const { id, type, stream, revision, position, data, metadata } = row
  if (computeRowChecksum(row) !== checksum) {
    throw new StoreCorrupted(`SQLite store: the event at position ${position} is not as it was written`)
  }
  return {
    id,
    type,
    stream,
    revision,
    position: BigInt(position),
    data: JSON.parse(data) as JsonObject,
    metadata: JSON.parse(metadata) as JsonObject,
  }
}

/** Every read: not after closing, and with the port's errors. @param reader another one after the file was replaced */
export const guardLogReader = (
  reader: () => SqliteLogReader,
  assertOpen: () => void,
  damaged: (error: StoreCorrupted) => void = () => undefined,
): SqliteLogReader => {
  const guard =
    <Args extends readonly unknown[], Result>(read: (reader: SqliteLogReader, ...args: Args) => Result) =>
    (...args: Args): Result => {
      assertOpen()
      try {
        return read(reader(), ...args)
      } catch (error) {
        if (error instanceof StoreCorrupted) {
          damaged(error)
        }
        throw translateSqliteError(error)
      }
    }
  return {
    head: guard((log) => log.head()),
    revisionOf: guard((log, stream: string) => log.revisionOf(stream)),
    holds: guard((log, stream: string, id: string) => log.holds(stream, id)),
    lastOf: guard((log, prefixes: readonly string[]) => log.lastOf(prefixes)),
    streamPage: guard((log, ...page: Parameters<SqliteLogReader['streamPage']>) => log.streamPage(...page)),
    logPage: guard((log, ...page: Parameters<SqliteLogReader['logPage']>) => log.logPage(...page)),
  }
}
