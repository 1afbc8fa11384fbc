import { randomUUID } from 'node:crypto'
import type { AppendCheckResult, ExpectedStreamState } from './check-append.js'
import { checkAppend } from './check-append.js'
import type { LogRecord, ProposedEvent } from './record.js'
import type { StreamMetadata } from './stream-metadata.js'
import {
  softDeleteMarker,
  firstVisibleRevision,
  isMetastream,
  metastreamOf,
  originalOf,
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
  /** Calls the listener after each commit. Returns a function that unsubscribes it. */
  onCommit(listener: () => void): () => void
  /** Clears the cache of event IDs, as a server restart does. */
  forgetIds(): void
  /** Truncates the log to `count` records, as restoring a backup would. New events reuse the positions of the removed ones. */
  cutTo(count: number): void
}

interface Stream {
  readonly records: LogRecord[]
  tombstoned: boolean
}

/** The bytes that each event occupies in addition to its contents. This leaves gaps between positions, as on a real server. */
const overhead = 100

export const createLog = (): InMemoryLog => {
  const records: LogRecord[] = []
  const streams = new Map<string, Stream>()
  const listeners = new Set<() => void>()
  let remembered = new Map<string, { stream: string; revision: number }>()
  let next = 1_000n

  const nameless: Stream = { records: [], tombstoned: false }
  const streamOf = (name: string): Stream => streams.get(name) ?? nameless
  const isTombstoned = (name: string): boolean => streamOf(name).tombstoned || (isMetastream(name) && streamOf(originalOf(name)).tombstoned)
  const metadataRecord = (name: string): LogRecord | undefined => streamOf(metastreamOf(name)).records.at(-1)
  const metadata = (name: string): StreamMetadata => (isMetastream(name) ? { maxCount: 1 } : parseMetadata(metadataRecord(name)))
  const isSoftDeleted = (name: string): boolean => metadata(name).truncateBefore === softDeleteMarker

  const write = (name: string, { id, type, isJson, data, metadata }: ProposedEvent): LogRecord => {
    const stream = streams.get(name) ?? { records: [], tombstoned: false }
    streams.set(name, stream)
    const revision = stream.records.length
    const record: LogRecord = { position: next, stream: name, revision, id, type, isJson, data, metadata, created: Date.now() }
    next += BigInt(overhead + 2 * (name.length + type.length) + data.length + metadata.length)
    stream.records.push(record)
    records.push(record)
    remembered.set(id, { stream: name, revision })
    return record
  }
  const writeMetadata = (name: string, data: Uint8Array): LogRecord =>
    write(metastreamOf(name), { id: randomUUID(), type: '$metadata', isJson: true, data, metadata: new Uint8Array() })

  const check = (name: string, expected: ExpectedStreamState, ids: readonly string[]): AppendCheckResult => {
    const written = streamOf(name).records
    return checkAppend(
      {
        head: written.length - 1,
        tombstoned: isTombstoned(name),
        softDeleted: isSoftDeleted(name),
        hasMetadata: metadataRecord(name) !== undefined,
        idAt: (revision) => written[revision]?.id,
        remembered: (id) => {
          const known = remembered.get(id)
          return known?.stream === name ? known.revision : undefined
        },
      },
      expected,
      ids,
    )
  }
  const committed = () => {
    for (const listener of listeners) {
      listener()
    }
  }

  return {
    records,
    stream: (name) => streamOf(name).records,
    metadata,
    isTombstoned,
    append: (name, events, expected) => {
      const verdict = check(
        name,
        expected,
        events.map(({ id }) => id),
      )
      const at = (revision: number): LogAppendResult => ({
        kind: 'written',
        revision,
        position: streamOf(name).records[revision]?.position ?? -1n,
      })
      if (verdict.kind === 'idempotent') {
        // The server no longer knows the position of an event that has been truncated.
        const hidden = verdict.revision < firstVisibleRevision(metadata(name), streamOf(name).records.length - 1)
        return hidden ? { ...at(verdict.revision), position: -1n } : at(verdict.revision)
      }
      if (verdict.kind !== 'ok') {
        return verdict
      }
      const head = streamOf(name).records.length - 1
      const undelete = isSoftDeleted(name) ? name : isMetastream(name) && isSoftDeleted(originalOf(name)) ? originalOf(name) : undefined
      for (const event of events) {
        write(name, event)
      }
      if (undelete) {
        writeMetadata(
          undelete,
          withTruncateBefore(metadataRecord(undelete), undelete === name ? head + 1 : streamOf(undelete).records.length),
        )
      }
      committed()
      return at(head + events.length)
    },
    delete: (name, expected) => {
      const verdict = check(name, expected, [randomUUID()])
      if (verdict.kind === 'wrong' || verdict.kind === 'deleted') {
        return verdict
      }
      if (streamOf(name).records.length === 0 && !metadataRecord(name)) {
        return { kind: 'wrong', actual: -1 }
      }
      const { position } = writeMetadata(name, Buffer.from(`{"$tb":${softDeleteMarker}}`))
      committed()
      return { kind: 'written', position }
    },
    tombstone: (name, expected) => {
      const verdict = check(name, expected, [randomUUID()])
      if (verdict.kind === 'wrong' || verdict.kind === 'deleted') {
        return verdict
      }
      const empty = new Uint8Array()
      const record = write(name, { id: randomUUID(), type: '$streamDeleted', isJson: false, data: empty, metadata: empty })
      const stream = streams.get(name)!
      stream.records.pop()
      stream.tombstoned = true
      committed()
      return { kind: 'written', position: record.position }
    },
    onCommit: (listener) => {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    forgetIds: () => {
      remembered = new Map()
    },
    cutTo: (count) => {
      for (const { stream, type } of records.slice(count)) {
        const held = streams.get(stream)!
        if (type === '$streamDeleted') {
          held.tombstoned = false
        } else {
          held.records.pop()
        }
      }
      next = records[count]?.position ?? next
      records.length = Math.min(count, records.length)
      remembered = new Map()
    },
  }
}
