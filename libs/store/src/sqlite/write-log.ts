import type { DatabaseSync } from 'node:sqlite'
import {
  assertAppendable,
  checkAppend,
  StoreUnavailable,
  type AppendResult,
  type EventToAppend,
  type ExpectedRevision,
  type RecordedEvent,
} from '#store'
import { inTransaction } from '#store/sqlite-file'
import type { AcknowledgedHead } from './detect-loss.js'
import { storeFormatVersion } from './schema.js'
import { computeRowChecksum } from './soundness.js'
import { translateSqliteError } from './errors.js'

/** An append with its JSON made, so that what cannot be written fails before it shares a transaction with others. */
export interface PreparedAppend {
  readonly stream: string
  readonly expected: ExpectedRevision
  readonly rows: readonly { readonly id: string; readonly type: string; readonly data: string; readonly metadata: string }[]
  /** Of data and metadata. */
  readonly characters: number
}

/** @throws TypeError for what no store could return as it was */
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
  /** One for each append. */
  readonly results: readonly AppendResult[]
  /** The last event, where any was written. */
  readonly last: AcknowledgedHead | undefined
}

export interface SqliteLogWriter {
  /** Checks and writes the appends in one transaction, each with its own outcome. */
  write(appends: readonly PreparedAppend[]): CommitResult
  /** Puts other events in the place of those at the same positions, in one transaction. */
  rewrite(events: readonly RecordedEvent[]): void
  /** Commits a transaction that writes a page and changes nothing. */
  tryWrite(): void
}

export const createSqliteLogWriter = (db: DatabaseSync): SqliteLogWriter => {
  const headOf = db.prepare('SELECT revision, position FROM events WHERE stream = ? ORDER BY revision DESC LIMIT 1')
  const positionOf = db.prepare('SELECT position FROM events WHERE stream = ? AND revision = ?')
  const revisionOf = db.prepare('SELECT revision FROM events WHERE stream = ? AND id = ?')
  const lastPosition = db.prepare('SELECT max(position) AS position FROM events')
  const insert = db.prepare(
    'INSERT INTO events (position, stream, revision, id, type, data, metadata, checksum) VALUES (?, ?, ?, ?, ?, ?, ?, ?)',
  )

  const replace = db.prepare(
    'UPDATE events SET stream = ?, id = ?, type = ?, data = ?, metadata = ?, checksum = ? WHERE position = ? AND revision = ?',
  )

  const writeAll = (appends: readonly PreparedAppend[]): CommitResult => {
    let position = Number(lastPosition.get()!['position'])
    let written: AcknowledgedHead | undefined
    const write = ({ stream, expected, rows }: PreparedAppend): AppendResult => {
      const last = headOf.get(stream)
      const head = Number(last?.['revision'] ?? -1)
      const known = rows.map(({ id }) => (head < 0 ? undefined : (revisionOf.get(stream, id)?.['revision'] as number | undefined)))
      const check = checkAppend(expected, head, known)
      if (check.kind === 'conflict') {
        return { ok: false, expected, actual: head }
      }
      if (check.kind === 'idempotent') {
        const position = BigInt(Number(positionOf.get(stream, check.revision)!['position']))
        return { ok: true, revision: check.revision, position, idempotent: true }
      }
      for (const [index, { id, type, data, metadata }] of rows.entries()) {
        const revision = head + 1 + index
        position += 1
        const checksum = computeRowChecksum({ position, stream, revision, id, type, data, metadata })
        insert.run(position, stream, revision, id, type, data, metadata, checksum)
        written = { position, checksum }
      }
      const reached = rows.length > 0 ? position : Number(last?.['position'] ?? -1)
      return { ok: true, revision: head + rows.length, position: BigInt(reached), idempotent: false }
    }
    const results = appends.map(write)
    return { results, last: written }
  }

  return {
    write: (appends) => inTransaction(db, () => writeAll(appends)),
    rewrite: (events) =>
      inTransaction(db, () => {
        for (const event of events) {
          const [position, data, metadata] = [Number(event.position), JSON.stringify(event.data), JSON.stringify(event.metadata)]
          const { stream, revision, id, type } = event
          const checksum = computeRowChecksum({ position, stream, revision, id, type, data, metadata })
          replace.run(stream, id, type, data, metadata, checksum, position, revision)
        }
      }),
    tryWrite: () => inTransaction(db, () => db.exec(`PRAGMA user_version = ${storeFormatVersion}`)),
  }
}

interface Waiting extends Omit<PromiseWithResolvers<AppendResult>, 'promise'> {
  readonly append: PreparedAppend
}

export interface GroupCommit {
  append(append: PreparedAppend): Promise<AppendResult>
  /** Commits what waits, now. */
  flush(): void
}

/** One commit stops the process for about as long as these take to write; what waits beyond comes in the next round of the event loop. */
const commitLimit = { events: 500, characters: 4 * 1024 * 1024 }
/** Limits of the queue for the disk; beyond them an append is refused at once. One alone is always taken. */
const queueLimit = { appends: 10_000, characters: 32 * 1024 * 1024 }

/**
 * Writes all appends that were asked for in one round of the event loop in one transaction, with one fsync. Each has its own
 * outcome, and none is answered before the commit is on disk.
 *
 * @param write writes them all, or throws and has written nothing
 */
export const createGroupCommit = (write: (appends: readonly PreparedAppend[]) => readonly AppendResult[]): GroupCommit => {
  const queue: Waiting[] = []
  let characters = 0

  const settle = (group: readonly Waiting[]): void => {
    try {
      for (const [index, result] of write(group.map(({ append }) => append)).entries()) {
        group[index]!.resolve(result)
      }
    } catch (error) {
      const known = translateSqliteError(error)
      // Trouble with the disk is everyone's. Otherwise one of them is at fault, and the others must not pay for it.
      if (known instanceof StoreUnavailable || group.length === 1) {
        for (const { reject } of group) {
          reject(known)
        }
      } else {
        for (const one of group) {
          settle([one])
        }
      }
    }
  }

  /** As many as one commit takes; the one that exceeds its limits is still among them. */
  const commitNext = (): void => {
    const left = characters - commitLimit.characters
    let count = 0
    for (let events = 0; count < queue.length && events <= commitLimit.events && characters >= left; count += 1) {
      events += queue[count]!.append.rows.length
      characters -= queue[count]!.append.characters
    }
    const group = queue.splice(0, count)
    if (queue.length > 0) {
      setImmediate(commitNext)
    }
    if (group.length > 0) {
      settle(group)
    }
  }

  return {
    append: (append) => {
      if (queue.length >= queueLimit.appends || (queue.length > 0 && characters + append.characters > queueLimit.characters)) {
        return Promise.reject(new StoreUnavailable('SQLite store: more waits to be written than the disk takes'))
      }
      const { promise, resolve, reject } = Promise.withResolvers<AppendResult>()
      if (queue.length === 0) {
        setImmediate(commitNext)
      }
      characters += append.characters
      queue.push({ append, resolve, reject })
      return promise
    },
    flush: () => {
      while (queue.length > 0) {
        commitNext()
      }
    },
  }
}
