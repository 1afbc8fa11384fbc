import { randomUUID } from 'node:crypto'
import { shareNextCall } from '#async'
import {
  assertAppendable,
  readMatchingFromLog,
  StoreUnavailableError,
  StreamAccessDeniedError,
  StreamDeleted,
  CacheInvalidation,
  type RawEventStore,
  type EventToAppend,
} from '#store'
import { createRevisionGapAppender, skipPlaceholdersInBatches, isRealEvent } from './appending/append-after-gap.js'
import { createRetryingAppender } from './appending/append.js'
import { findCopyObstacle } from './appending/copy-obstacle.js'
import type { EsdbConnection } from './client/connection.js'
import { createStreamInspector } from './reading/inspect-stream.js'
import type { EsdbReader } from './reading/read.js'
import { toMetadataStream } from './reading/recorded-event.js'
import { createStoreClosedError } from './client/retry.js'
import { readLastScavenge } from './reading/scavenges.js'
import { createLogFollower, type LogFollowerOptions } from './reading/log-follower.js'
import { LogReplacementDetector } from './reading/log-replacement.js'
import { StreamChangeDetector } from './reading/stream-changes.js'

/** The server cannot rewrite events. `createRewritableStore` adds that. */
export type ServerStore = Omit<RawEventStore, 'rewrite'>

/** Limits pending appends, because each one may wait for up to `retryForMs`. Further appends are rejected immediately. */
const maxAppendsInFlight = 10_000
/** `assertWritable` skips its test write if an append succeeded within this many milliseconds. */
const recentWriteMs = 2_000
/** Each confirmation is a permanent event, and any client with a read key can cause one by sending a wrong cursor. */
const minConfirmationIntervalMs = 1_000
/**
 * The event that `assertWritable` appends. Its ID is fixed, so the server stores it only once, but every append still tests write access.
 */
const writeCheckEvent: EventToAppend = { id: '5d1f0c52-6a0b-4d0e-9a53-1c0f6f0c7a11', type: 'WriteChecked', data: {}, metadata: {} }

export interface EsdbEventStoreDeps extends Pick<LogFollowerOptions, 'signalStream'> {
  readonly connection: EsdbConnection
  readonly reader: EsdbReader
  readonly retryForMs: number
  /** The position of the last event in the log when the store was opened. */
  readonly head: bigint
  /** The prefix for the stream that `assertWritable` and `confirmLeader` write to. */
  readonly namePrefix?: string
}

/**
 * Implements the event store on EventStoreDB 22.10 or later.
 *
 * Failed calls are retried for `retryForMs`, and appends keep their event IDs and expected revision. Subscriptions reconnect indefinitely.
 * System streams, whose names start with `$`, are hidden.
 *
 * The server does not report whether it deduplicated an append. `idempotent` is true if the log was known to have reached the returned
 * position before the append, and `unknown` otherwise.
 */
export const createEsdbEventStore = (deps: EsdbEventStoreDeps): ServerStore => {
  const { connection, reader, retryForMs, head, namePrefix = '', signalStream } = deps
  const { closing } = connection
  const appendToServer = createRetryingAppender(connection, reader, retryForMs)
  const inspector = createStreamInspector({ connection, reader, append: appendToServer, retryForMs })
  const invalidation = new CacheInvalidation()
  const logReplacements = new LogReplacementDetector(reader, inspector.inspectStream, invalidation, connection.guard)
  const { follow, wake, readFollowedEnd } = createLogFollower(connection, reader, logReplacements, { signalStream })
  const streamChanges = new StreamChangeDetector(reader, logReplacements)
  const appendsInFlight = new Set<Promise<unknown>>()
  const writeCheckStream = `${namePrefix}writeCheck`
  let lastWriteAt = -Infinity
  let knownHead = head

  const append: RawEventStore['append'] = async (stream, events, expected) => {
    const headBeforeAppend = knownHead
    const result = await appendToServer(stream, events, expected)
    // Even a conflict proves that the server can process writes. An append without events proves nothing, because it is only a read.
    if (events.length > 0) {
      lastWriteAt = performance.now()
    }
    if (!result.ok || result.idempotent !== 'unknown') {
      return result
    }
    if (result.position > knownHead) {
      knownHead = result.position
    }
    return result.position <= headBeforeAppend ? { ...result, idempotent: true } : result
  }

  return {
    engine: 'eventstoredb',
    invalidation,
    logReplacements,
    isShared: true,
    canHideEvents: true,
    alwaysDeduplicates: false,
    movesStreamsAtomically: true,
    keepsOriginals: true,
    peekRevision: () => undefined,
    peekIds: () => undefined,
    findCopyObstacle,
    lockStream: () => new DisposableStack(),
    hasLockedStreams: () => false,
    compact: async () => undefined,
    // The server itself has no rewrites.
    syncRewrites: async () => -1n,
    getNewestSeenRewrite: () => -1n,
    isVacated: async () => false,
    isMasked: () => false,
    append: async (stream, events, expected) => {
      assertAppendable(stream, events, expected)
      if (appendsInFlight.size >= maxAppendsInFlight) {
        throw new StoreUnavailableError('EventStoreDB store: the write queue is full because the server cannot keep up')
      }
      const result = append(stream, events, expected)
      appendsInFlight.add(result)
      return result.finally(() => appendsInFlight.delete(result))
    },
    appendAfterGap: createRevisionGapAppender(connection, append, retryForMs),
    expireStream: async (stream, maxAgeMs) => {
      const settings = { id: randomUUID(), type: '$metadata', data: { $maxAge: Math.ceil(maxAgeMs / 1_000) }, metadata: {} }
      await appendToServer(toMetadataStream(stream), [settings], 'noStream')
    },
    readStream: (stream, options = {}) => reader.stream(stream, options),
    readAll: async function* (options = {}) {
      const endPosition = await reader.head()
      yield* readMatchingFromLog((range) => reader.log(range, endPosition), options, isRealEvent)
    },
    follow: (options = {}) =>
      skipPlaceholdersInBatches(follow(options, options.signal ? AbortSignal.any([options.signal, closing]) : closing)),
    wakeFollowers: wake,
    readFollowedEnd,
    readStreamsVersion: (streams) => streamChanges.readVersion(streams),
    head: () => reader.head(),
    last: (prefixes) => reader.last(prefixes),
    isDeleted: (stream) => reader.isDeleted(stream),
    lastScavenge: () => readLastScavenge(connection, retryForMs),
    ...inspector,
    assertWritable: async () => {
      if (closing.aborted) {
        throw createStoreClosedError()
      }
      if (performance.now() - lastWriteAt > recentWriteMs) {
        await append(writeCheckStream, [writeCheckEvent], 'noStream')
      }
    },
    confirmLeader: shareNextCall(minConfirmationIntervalMs, async () => {
      // The ID must be new, because a node acknowledges a duplicate without asking the others.
      await append(writeCheckStream, [{ ...writeCheckEvent, id: randomUUID() }], 'any').catch((error: unknown) => {
        // Otherwise, locking this one stream would keep a real loss from being reported.
        if (!(error instanceof StreamAccessDeniedError || error instanceof StreamDeleted)) {
          throw error
        }
      })
    }),
    close: async () => {
      if (closing.aborted) {
        return
      }
      await Promise.allSettled(appendsInFlight)
      await connection.close()
    },
  }
}
