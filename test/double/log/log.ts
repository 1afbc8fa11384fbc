import { randomUUID } from 'node:crypto'
import type { AppendCheckResult, ExpectedStreamState } from './check-append.js'
import { checkAppend } from './check-append.js'
import type { LogRecord, ProposedEvent } from './record.js'
import type { StreamMetadata } from './stream-metadata.js'
import {
  softDeleteMarker,
  firstVisibleRevision,
  isMetastream,
  toMetastreamName,
  toOriginalStreamName,
  parseMetadata,
  withTruncateBefore,
} from './stream-metadata.js'

export type LogAppendResult =
  | { readonly kind: 'written'; readonly revision: number; readonly position: bigint }
  | Exclude<AppendCheckResult, { kind: 'ok' | 'idempotent' }>
export type LogDeleteResult =
  | { readonly kind: 'written'; readonly position: bigint }
  | Exclude<AppendCheckResult, { kind: 'ok' | 'idempotent' }>

/** The log that all doubles in a cluster share. It contains every event ever written and the server's cache of event IDs. */
export interface InMemoryLog {
  readonly records: readonly LogRecord[]
  /** Returns a stream's events, indexed by revision. Tombstones are not included. */
  stream(name: string): readonly LogRecord[]
  metadata(name: string): StreamMetadata
  isTombstoned(name: string): boolean
  append(stream: string, events: readonly ProposedEvent[], expected: ExpectedStreamState): LogAppendResult
  delete(stream: string, expected: ExpectedStreamState): LogDeleteResult
  tombstone(stream: string, expected: ExpectedStreamState): LogDeleteResult
  /** Hides the next records from reads until the returned function is called. Appends already conflict with them. */
  holdCommit(): () => void
  /** Returns false while `holdCommit` hides the record at this position. */
  isCommitted(position: bigint): boolean
  /** Calls the listener after each commit. Returns a function that unsubscribes it. */
  onCommit(listener: () => void): () => void
  /** Clears the cache of event IDs, as a server restart does. */
  forgetIds(): void
  /** Truncates the log to `count` records, as restoring a backup would. New events reuse the positions of the removed ones. */
  truncateTo(count: number): void
  /** Returns a log with the current records, which later appends to this log do not reach. */
  copy(): InMemoryLog
}

interface Stream {
  readonly records: LogRecord[]
  tombstoned: boolean
}

/** The bytes that each event occupies in addition to its contents. This leaves gaps between positions, as on a real server. */
const recordOverheadBytes = 100

export const createLog = (records: LogRecord[] = [], streams = new Map<string, Stream>()): InMemoryLog => {
  const listeners = new Set<() => void>()
  let idCache = new Map<string, { stream: string; revision: number }>()
  let nextPosition = 1_000n
  const commitHolds = new Set<{ readonly position: bigint }>()

  const emptyStream: Stream = { records: [], tombstoned: false }
  const getStream = (name: string): Stream => streams.get(name) ?? emptyStream
  const isTombstoned = (name: string): boolean =>
    getStream(name).tombstoned || (isMetastream(name) && getStream(toOriginalStreamName(name)).tombstoned)
  const getMetadataRecord = (name: string): LogRecord | undefined => getStream(toMetastreamName(name)).records.at(-1)
  const metadata = (name: string): StreamMetadata => (isMetastream(name) ? { maxCount: 1 } : parseMetadata(getMetadataRecord(name)))
  const isSoftDeleted = (name: string): boolean => metadata(name).truncateBefore === softDeleteMarker

  const write = (name: string, { id, type, isJson, data, metadata }: ProposedEvent): LogRecord => {
    const stream = streams.get(name) ?? { records: [], tombstoned: false }
    streams.set(name, stream)
    const revision = stream.records.length
    const record: LogRecord = { position: nextPosition, stream: name, revision, id, type, isJson, data, metadata, created: Date.now() }
    nextPosition += BigInt(recordOverheadBytes + 2 * (name.length + type.length) + data.length + metadata.length)
    stream.records.push(record)
    records.push(record)
    idCache.set(id, { stream: name, revision })
    return record
  }
  const writeMetadata = (name: string, data: Uint8Array): LogRecord =>
    write(toMetastreamName(name), { id: randomUUID(), type: '$metadata', isJson: true, data, metadata: new Uint8Array() })

  const check = (name: string, expected: ExpectedStreamState, ids: readonly string[]): AppendCheckResult => {
    const streamRecords = getStream(name).records
    return checkAppend(
      {
        head: streamRecords.length - 1,
        tombstoned: isTombstoned(name),
        softDeleted: isSoftDeleted(name),
        hasMetadata: getMetadataRecord(name) !== undefined,
        idAt: (revision) => streamRecords[revision]?.id,
        getCachedRevision: (id) => {
          const cached = idCache.get(id)
          return cached?.stream === name ? cached.revision : undefined
        },
      },
      expected,
      ids,
    )
  }
  const notifyListeners = () => {
    for (const listener of listeners) {
      listener()
    }
  }

  return {
    records,
    stream: (name) => getStream(name).records,
    metadata,
    isTombstoned,
    append: (name, events, expected) => {
      const checkResult = check(
        name,
        expected,
        events.map(({ id }) => id),
      )
      const toWrittenResult = (revision: number): LogAppendResult => ({
        kind: 'written',
        revision,
        position: getStream(name).records[revision]?.position ?? -1n,
      })
      if (checkResult.kind === 'idempotent') {
        // The server no longer knows the position of an event that has been truncated.
        const isTruncated = checkResult.revision < firstVisibleRevision(metadata(name), getStream(name).records.length - 1)
        return isTruncated ? { ...toWrittenResult(checkResult.revision), position: -1n } : toWrittenResult(checkResult.revision)
      }
      if (checkResult.kind !== 'ok') {
        return checkResult
      }
      const head = getStream(name).records.length - 1
      const streamToUndelete = isSoftDeleted(name)
        ? name
        : isMetastream(name) && isSoftDeleted(toOriginalStreamName(name))
          ? toOriginalStreamName(name)
          : undefined
      for (const event of events) {
        write(name, event)
      }
      if (streamToUndelete) {
        writeMetadata(
          streamToUndelete,
          withTruncateBefore(
            getMetadataRecord(streamToUndelete),
            streamToUndelete === name ? head + 1 : getStream(streamToUndelete).records.length,
          ),
        )
      }
      notifyListeners()
      return toWrittenResult(head + events.length)
    },
    delete: (name, expected) => {
      const checkResult = check(name, expected, [randomUUID()])
      if (checkResult.kind === 'wrong' || checkResult.kind === 'deleted') {
        return checkResult
      }
      if (getStream(name).records.length === 0 && !getMetadataRecord(name)) {
        return { kind: 'wrong', actual: -1 }
      }
      const { position } = writeMetadata(name, Buffer.from(`{"$tb":${softDeleteMarker}}`))
      notifyListeners()
      return { kind: 'written', position }
    },
    tombstone: (name, expected) => {
      const checkResult = check(name, expected, [randomUUID()])
      if (checkResult.kind === 'wrong' || checkResult.kind === 'deleted') {
        return checkResult
      }
      const empty = new Uint8Array()
      const record = write(name, { id: randomUUID(), type: '$streamDeleted', isJson: false, data: empty, metadata: empty })
      const stream = streams.get(name)!
      stream.records.pop()
      stream.tombstoned = true
      notifyListeners()
      return { kind: 'written', position: record.position }
    },
    holdCommit: () => {
      const hold = { position: nextPosition }
      commitHolds.add(hold)
      return () => {
        commitHolds.delete(hold)
        notifyListeners()
      }
    },
    isCommitted: (position) => commitHolds.values().every((hold) => position < hold.position),
    onCommit: (listener) => {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    forgetIds: () => {
      idCache = new Map()
    },
    copy: () =>
      createLog([...records], new Map(Array.from(streams, ([name, stream]) => [name, { ...stream, records: [...stream.records] }]))),
    truncateTo: (count) => {
      for (const { stream, type } of records.slice(count)) {
        const streamState = streams.get(stream)!
        if (type === '$streamDeleted') {
          streamState.tombstoned = false
        } else {
          streamState.records.pop()
        }
      }
      nextPosition = records[count]?.position ?? nextPosition
      records.length = Math.min(count, records.length)
      idCache = new Map()
    },
  }
}
