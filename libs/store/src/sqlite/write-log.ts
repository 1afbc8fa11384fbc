import type { DatabaseSync } from 'node:sqlite'
import {
  assertAppendable,
  checkAppend,
  minimumReleaseStream,
  StoreUnavailableError,
  type AppendResult,
  type EventToAppend,
  type ExpectedRevision,
  type RecordedEvent,
} from '#store'
import { inTransaction } from '#store/sqlite-file'
import type { LastAcknowledgedEvent } from './detect-loss.js'
import { translateSqliteError } from './errors.js'
import { queryStoreFormat } from './inspect-file.js'
import { computeRowChecksum } from './integrity.js'
import { toRepeatedId } from './repeated-ids.js'
import { recordRevisionGapBefore } from './revision-gaps.js'
import { storeFormatVersion } from './schema.js'

/**
 * An append that has already been validated and serialized. Doing this in advance keeps an invalid event from failing a transaction that it
 * shares with other appends.
 */
export interface PreparedAppend {
  readonly stream: string
  readonly expected: ExpectedRevision
  readonly rows: readonly { readonly id: string; readonly type: string; readonly data: string; readonly metadata: string }[]
  /** The total length of the serialized data and metadata. */
  readonly characters: number
  /** The revision of the first row. Default: the revision after the stream's last event. */
  readonly firstRevision?: number
}

/**
 * Validates and serializes an append.
 *
 * @throws TypeError if the append is invalid. See `assertAppendable`.
 */
export const prepareAppend = (stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): PreparedAppend => {
  assertAppendable(stream, events, expected)
  let characters = 0
  const rows = events.map(({ id, type, data, metadata }) => {
    const row = { id, type, data: JSON.stringify(data), metadata: JSON.stringify(metadata) }
    characters += row.data.length + row.metadata.length
    return row
  })
  return { stream, expected, rows, characters }
}

export interface CommitResult {
  /** One result per append, in the same order. */
  readonly results: readonly AppendResult[]
  /** The last event that was written, or undefined if nothing was written. */
  readonly last: LastAcknowledgedEvent | undefined
}

export interface SqliteLogWriter {
  /** Checks and writes the appends in one transaction. Each append succeeds or conflicts independently. */
  write(appends: readonly PreparedAppend[]): CommitResult
  /**
   * Overwrites the events at the same positions, in one transaction.
   * @param halfMovedStreams The streams that lose their first events, and keep later ones.
   */
  rewrite(events: readonly RecordedEvent[], halfMovedStreams: readonly string[]): void
  /** Commits a transaction that writes one page without changing any data. */
  tryWrite(): void
}

export const createSqliteLogWriter = (db: DatabaseSync): SqliteLogWriter => {
  const selectLastInStream = db.prepare('SELECT revision, position FROM events WHERE stream = ? ORDER BY revision DESC LIMIT 1')
  const selectFirstInStream = db.prepare('SELECT position FROM events WHERE stream = ? ORDER BY revision LIMIT 1')
  const selectPosition = db.prepare('SELECT position FROM events WHERE stream = ? AND revision = ?')
  const selectRevisionById = db.prepare('SELECT revision FROM events WHERE stream = ? AND id = ?')
  const selectLastPosition = db.prepare('SELECT max(position) AS position FROM events')
  const insertEvent = db.prepare(
    'INSERT INTO events (position, stream, revision, id, type, data, metadata, checksum) VALUES (?, ?, ?, ?, ?, ?, ?, ?)',
  )
  const updateEvent = db.prepare(
    'UPDATE events SET stream = ?, id = ?, type = ?, data = ?, metadata = ?, checksum = ? WHERE position = ? AND revision = ?',
  )

  const raiseFormat = (): void => db.exec(`PRAGMA user_version = ${storeFormatVersion}`)

  const toStoredId = (stream: string, id: string, revision: number): string => {
    if ((selectRevisionById.get(stream, id)?.['revision'] ?? revision) === revision) {
      return id
    }
    raiseFormat()
    return toRepeatedId(id, revision)
  }

  const writeAll = (appends: readonly PreparedAppend[]): CommitResult => {
    let position = Number(selectLastPosition.get()!['position'])
    let lastWritten: LastAcknowledgedEvent | undefined
    const writeAppend = ({ stream, expected, rows, firstRevision }: PreparedAppend): AppendResult => {
      const lastInStream = selectLastInStream.get(stream)
      const head = Number(lastInStream?.['revision'] ?? -1)
      const storedRevisions = rows.map(({ id }) =>
        head < 0 ? undefined : (selectRevisionById.get(stream, id)?.['revision'] as number | undefined),
      )
      // A migration copies events as they are, even if they repeat an ID.
      const isCopy = firstRevision !== undefined && firstRevision > head
      const check = checkAppend(expected, head, isCopy ? [] : storedRevisions)
      if (check.kind === 'conflict') {
        return { ok: false, expected, actual: head }
      }
      if (check.kind === 'idempotent') {
        const storedPosition = BigInt(Number(selectPosition.get(stream, check.revision)!['position']))
        return { ok: true, revision: check.revision, position: storedPosition, idempotent: true }
      }
      const nextRevision = firstRevision ?? head + 1
      if (nextRevision > head + 1) {
        recordRevisionGapBefore(db, position + 1)
      }
      for (const [index, row] of rows.entries()) {
        const { type, data, metadata } = row
        const revision = nextRevision + index
        const id = isCopy ? toStoredId(stream, row.id, revision) : row.id
        position += 1
        const checksum = computeRowChecksum({ position, stream, revision, id, type, data, metadata })
        insertEvent.run(position, stream, revision, id, type, data, metadata, checksum)
        lastWritten = { position, checksum }
      }
      if (stream === minimumReleaseStream) {
        raiseFormat()
      }
      const streamEndPosition = rows.length > 0 ? position : Number(lastInStream?.['position'] ?? -1)
      return { ok: true, revision: nextRevision + rows.length - 1, position: BigInt(streamEndPosition), idempotent: false }
    }
    const results = appends.map(writeAppend)
    return { results, last: lastWritten }
  }

  return {
    write: (appends) => inTransaction(db, () => writeAll(appends)),
    rewrite: (events, halfMovedStreams) =>
      inTransaction(db, () => {
        for (const event of events) {
          const { stream, revision, type } = event
          const id = toStoredId(stream, event.id, revision)
          const position = Number(event.position)
          const data = JSON.stringify(event.data)
          const metadata = JSON.stringify(event.metadata)
          const checksum = computeRowChecksum({ position, stream, revision, id, type, data, metadata })
          updateEvent.run(stream, id, type, data, metadata, checksum, position, revision)
        }
        for (const stream of halfMovedStreams) {
          recordRevisionGapBefore(db, Number(selectFirstInStream.get(stream)!['position']))
        }
      }),
    tryWrite: () => inTransaction(db, () => db.exec(`PRAGMA user_version = ${queryStoreFormat(db)}`)),
  }
}

interface QueuedAppend extends Omit<PromiseWithResolvers<AppendResult>, 'promise'> {
  readonly append: PreparedAppend
}

export interface GroupCommit {
  append(append: PreparedAppend): Promise<AppendResult>
  /** Commits all queued appends immediately. */
  flush(): void
}

/** A commit blocks the event loop, so its size is limited. The rest of the queue is committed in the next iteration. */
const commitLimit = { events: 500, characters: 4 * 1024 * 1024 }
/** An append that would exceed these limits is rejected immediately. An empty queue accepts an append of any size. */
const queueLimit = { appends: 10_000, characters: 32 * 1024 * 1024 }

/**
 * Writes the appends of two consecutive event loop iterations in one transaction, with one fsync. Each append gets its own result, and
 * none resolves before the commit is durable.
 *
 * @param write Must either write all appends, or throw and write nothing.
 */
export const createGroupCommit = (write: (appends: readonly PreparedAppend[]) => readonly AppendResult[]): GroupCommit => {
  const queue: QueuedAppend[] = []
  let queuedCharacters = 0

  const commitGroup = (group: readonly QueuedAppend[]): void => {
    try {
      const results = write(group.map(({ append }) => append))
      for (const [index, result] of results.entries()) {
        group[index]!.resolve(result)
      }
    } catch (error) {
      const translatedError = translateSqliteError(error)
      // A disk error affects every append. Any other error is caused by a single append, so retry the appends one by one to let the others
      // succeed.
      const affectsAll = translatedError instanceof StoreUnavailableError || group.length === 1
      for (const queued of group) {
        if (affectsAll) {
          queued.reject(translatedError)
        } else {
          commitGroup([queued])
        }
      }
    }
  }

  /** Commits the front of the queue, up to and including the append that exceeds `commitLimit`. */
  const commitNextGroup = (): void => {
    let count = 0
    let events = 0
    let characters = 0
    while (count < queue.length && events <= commitLimit.events && characters <= commitLimit.characters) {
      const { append } = queue[count]!
      events += append.rows.length
      characters += append.characters
      count += 1
    }
    queuedCharacters -= characters
    const group = queue.splice(0, count)
    if (queue.length > 0) {
      setImmediate(commitNextGroup)
    }
    if (group.length > 0) {
      commitGroup(group)
    }
  }

  return {
    append: (append) => {
      const exceedsSizeLimit = queue.length > 0 && queuedCharacters + append.characters > queueLimit.characters
      if (queue.length >= queueLimit.appends || exceedsSizeLimit) {
        return Promise.reject(new StoreUnavailableError('SQLite store: the write queue is full because the disk cannot keep up'))
      }
      const { promise, resolve, reject } = Promise.withResolvers<AppendResult>()
      if (queue.length === 0) {
        // Wait one extra event loop iteration, so that requests that arrived during the current iteration can share the same fsync.
        setImmediate(() => setImmediate(commitNextGroup))
      }
      queuedCharacters += append.characters
      queue.push({ append, resolve, reject })
      return promise
    },
    flush: () => {
      while (queue.length > 0) {
        commitNextGroup()
      }
    },
  }
}
