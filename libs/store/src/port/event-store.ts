import type { EventToAppend, RecordedEvent } from './event.js'
import type { CacheInvalidation } from './cache-invalidation.js'

/** The expected state of a stream: anything (`any`), empty (`noStream`), not empty (`exists`), or the revision of its last event. */
export type ExpectedRevision = 'any' | 'noStream' | 'exists' | number

/** An append either succeeds or conflicts with the stream's actual revision. */
export type AppendResult =
  | {
      readonly ok: true
      readonly revision: number
      readonly position: bigint
      /** Whether an earlier append had already written these event IDs. EventStoreDB does not report this, so it may be `unknown`. */
      readonly idempotent: boolean | 'unknown'
    }
  | {
      readonly ok: false
      readonly expected: ExpectedRevision
      /** The revision of the stream's last event, or -1 if the stream is empty. */
      readonly actual: number
    }

export interface ReadStreamOptions {
  readonly direction?: 'forwards' | 'backwards'
  /** The first revision to return (inclusive). Default: the first event when reading forward, and the last when reading backward. */
  readonly from?: number
  /** The maximum number of events. Default: no limit. */
  readonly limit?: number
  /**
   * A hint for a short forward read: the caller needs only these revisions, which must lie within `from` and `limit`. The store may skip
   * the other events.
   */
  readonly neededRevisions?: readonly number[] | undefined
}

export interface ReadAllOptions {
  /** Returns only events after this position (exclusive). Default: the start of the log. */
  readonly after?: bigint
  /** Includes only streams whose name starts with one of these prefixes. Default: all streams. */
  readonly prefixes?: readonly string[]
  readonly limit?: number
}

export interface FollowOptions {
  /** Returns only events after this position (exclusive). Default: the start of the log. */
  readonly after?: bigint
  /** Includes only streams whose name starts with one of these prefixes. Default: all streams. */
  readonly prefixes?: readonly string[]
  /**
   * Lets the store delay events by a few hundred milliseconds under load, to deliver them in larger batches. Call `wakeFollowers` to get
   * them sooner. Default: false.
   */
  readonly canWait?: boolean
  /** Ends the iteration immediately, without an error. */
  readonly signal?: AbortSignal
}

/** A recorded event and the event that replaces it. */
export interface EventReplacement {
  readonly before: RecordedEvent
  readonly after: RecordedEvent
}

/** Describes what `EventStore.rewrite` changed. */
export interface RewriteSummary {
  /** The names of the streams that contain the rewritten events. If events were moved, both the old and the new stream are listed. */
  readonly streams: readonly string[]
  /** The event IDs that changed, each paired with its replacement. */
  readonly ids: readonly (readonly [before: string, after: string])[]
  /** The positions of all rewritten events. If omitted, any event in `streams` may have changed. */
  readonly positions?: readonly bigint[]
}

export interface LogBatch {
  readonly events: readonly RecordedEvent[]
  /** The log has been scanned up to this position, including events that the prefixes filtered out. */
  readonly position: bigint
  /** True if this batch reached the end of the log. Later batches contain live events. */
  readonly caughtUp: boolean
  /** Streams that were permanently deleted, if the store supports deletion. Their events may still appear in the log. */
  readonly deleted?: readonly string[]
  /**
   * Streams whose settings changed on the server. The new settings may hide events, so call `inspectStream` for details. The list may
   * contain duplicates.
   */
  readonly reconfigured?: readonly string[]
  /**
   * Describes the rewrites of events at or before `position`. The subscriber may already have received the old versions of those events. If
   * a store does not set this field, the code that rewrites events must notify the subscribers itself.
   */
  readonly rewritten?: RewriteSummary
}

/**
 * How the server restricts a stream.
 *
 * - `hard-deleted`: the stream was permanently deleted.
 * - `access-denied`: an ACL prevents the ledger's user from reading the stream.
 * - `soft-deleted`: all events are hidden. New events can still be appended.
 * - `read-only`: an ACL prevents the ledger's user from appending to the stream.
 * - `limited`: `$maxAge` or `$maxCount` hides old events, now or in the future.
 * - `truncated`: the first events are hidden or gone.
 */
export type StreamRestriction = 'hard-deleted' | 'access-denied' | 'soft-deleted' | 'read-only' | 'limited' | 'truncated'

export interface StreamInspection {
  /** The most severe restriction, or undefined if there is none. */
  readonly restriction: StreamRestriction | undefined
  /** The revision of the first event that can be read, or -1 if there is none. */
  readonly firstRevision: number
}

/** The capability of a server on which an administrator can hide, delete, or protect streams. See `canHideEvents`. */
export interface StreamRestrictions {
  /** Returns true if the last read of the stream found it permanently deleted. */
  readonly isDeleted: (stream: string) => boolean

  /**
   * Returns a value that changes whenever the server may have run a scavenge, which removes deleted and truncated events from the log.
   * Returns undefined if no scavenge has run.
   */
  readonly lastScavenge: () => Promise<string | undefined>

  /**
   * Checks whether the server hides a stream's events or restricts access to them. Does not write anything.
   *
   * @throws StoreUnavailableError
   */
  readonly inspectStream: (stream: string) => Promise<StreamInspection>

  /**
   * Lists the streams that match a prefix and have ever had a retention limit, an ACL, a truncation, or a soft delete.
   */
  readonly listConfiguredStreams: (prefixes: readonly string[], options?: ConfiguredStreamsOptions) => Promise<readonly string[]>

  /**
   * Returns true if a rewrite has moved all of a stream's events to another stream. Its name may then contain an erased account ID. If any
   * events were moved, this searches the log, so that an ACL does not affect the result.
   *
   * @throws StoreUnavailableError
   */
  readonly isVacated: (stream: string) => Promise<boolean>
}

export interface ConfiguredStreamsOptions {
  /**
   * Ignores the settings that a projection gives its output streams. Use it only for the output of the ledger's own projections, because
   * another projection can truncate a room's stream with the same settings.
   */
  readonly ignoreProjectionSettings?: boolean
}

/** Tracks whether the server was restored from an older backup while the store was open. */
export interface LogReplacements {
  /** The number of replacements detected so far. Each one invalidates all caches. */
  readonly count: number
  /** When the last replacement was detected, in Unix milliseconds. */
  readonly lastDetectedAt?: number | undefined
  /**
   * Updates `count`, with one small read if the log has not changed.
   *
   * @throws StoreUnavailableError
   */
  check(): Promise<void>
}

/** The capability of a server that other instances write to as well. See `isSharedStore`. */
export interface SharedAccess {
  /**
   * Loads the rewrites that other processes have made, and applies them to all later reads.
   *
   * @returns The position of the last rewrite, or -1n if there is none. A subscriber that has passed this position has been notified of
   * every rewrite.
   * @throws StoreUnavailableError
   */
  readonly syncRewrites: () => Promise<bigint>

  /** Returns the position of the newest rewrite that this process has begun to load, or -1n. It does not read the store. */
  readonly getNewestSeenRewrite: () => bigint

  readonly logReplacements: LogReplacements

  /**
   * Returns a version that changes when one of the streams receives an event, when any event is rewritten, and when the server is restored.
   * It can also change for other reasons. Returns undefined if the streams must be read in any case. Concurrent calls share their reads.
   * See `StreamPoller`.
   *
   * @throws StoreUnavailableError
   */
  readonly readStreamsVersion: (streams: readonly string[]) => Promise<number | undefined>

  /**
   * Appends a small event, which only the cluster's current leader can commit. Later reads then include every acknowledged event. It
   * appends at most once a second, so a call can wait that long.
   *
   * @throws StoreUnavailableError
   */
  readonly confirmLeader: () => Promise<void>

  /** Makes all subscriptions read new events now, instead of waiting for a larger batch. */
  readonly wakeFollowers: () => void

  /**
   * Wakes the subscriptions, and returns a position at which they have all their events from before this call. Waiting for `head` would
   * take more reads, because a busy log usually ends with a projection's entry, which no subscription receives.
   *
   * @throws StoreUnavailableError
   */
  readonly readFollowedEnd: () => Promise<bigint>
}

/** The capability of a local file that only this process writes to. */
export interface ExclusiveAccess {
  /**
   * Returns the revision of the stream's last event, or -1 if the stream is empty. This is usually an in-memory lookup.
   *
   * @throws StoreUnavailableError
   */
  readonly revisionOf: (stream: string) => number

  /** Checks whether the stream contains an event with this ID. */
  readonly hasEvent: (stream: string, id: string) => boolean

  /**
   * Delays appends to a stream until the result is disposed. In the meantime, `rewrite` can move the stream in several calls, oldest events
   * first.
   */
  readonly lockStream: (stream: string) => Disposable

  /** Returns true while `lockStream` delays the appends to any stream. */
  readonly hasLockedStreams: () => boolean

  /**
   * Removes the old content of rewritten events from the disk. Reads and appends continue in the meantime.
   *
   * @throws StoreUnavailableError in which case nothing has changed
   */
  readonly compact: () => Promise<void>
}

/** Changes or copies recorded history, for erasure, retention, and migration. */
interface HistoryEditing {
  /**
   * Replaces the ID, type, data, and metadata of recorded events. It can also move all events of a stream to a different stream. The
   * change is atomic, and can block other work, so pass few events.
   *
   * The last event in the log cannot be rewritten.
   *
   * @returns false if another process rewrote one of the events after it was read, or if a stream that would move has received
   * a newer event. Nothing is changed in that case.
   * @throws StoreUnavailableError in which case the events may or may not have been rewritten
   */
  readonly rewrite: (events: readonly EventReplacement[]) => Promise<boolean>

  /**
   * Appends events starting at `firstRevision`, and skips any unused revisions before it. The `migrate` command uses this to copy a stream
   * whose earlier events were scavenged. Revisions must be preserved, because they are hashed into the audit log's Merkle tree. For the
   * same reason, an event is stored even if the stream already has its ID. No other writer may append to the stream during the call.
   *
   * @param lastRevision The revision of the stream's last event, or -1 if the stream is empty.
   * @throws the same errors as `append`
   */
  readonly appendAfterGap: (
    stream: string,
    events: readonly EventToAppend[],
    lastRevision: number,
    firstRevision: number,
  ) => Promise<AppendResult>
}

/** The read methods that `EventLog` and `RawEventLog` share. */
export interface LogReader extends Partial<StreamRestrictions>, Partial<SharedAccess> {
  /** The name of the storage engine, for logs and test output. */
  readonly engine: string

  /** The signal that every cache of this log's events observes. */
  readonly invalidation: CacheInvalidation

  /**
   * Reads one stream, including every append that was acknowledged before the read started, and every event that an append has
   * conflicted with. A missing or deleted stream yields no events. A truncated stream starts at a later revision.
   */
  readStream(stream: string, options?: ReadStreamOptions): AsyncIterable<RecordedEvent>

  /** Reads the log in position order. Events that are appended after the read starts are not included. */
  readAll(options?: ReadAllOptions): AsyncIterable<RecordedEvent>

  /**
   * A catch-up subscription: yields the events after `after` in batches, then continues with live events, without gaps or duplicates.
   * Sets `caughtUp` each time it reaches the end of the log. It reads at the consumer's pace, so a slow consumer delays only itself.
   */
  follow(options?: FollowOptions): AsyncIterable<LogBatch>

  /** Returns the position of the last event in the log, or -1n if the log is empty. */
  head(): Promise<bigint>

  /** Returns the newest event across all streams whose name starts with one of the prefixes. It may be a foreign event. */
  last(prefixes: readonly string[]): Promise<RecordedEvent | undefined>

  close(): Promise<void>
}

interface LogWriter extends HistoryEditing, Partial<ExclusiveAccess> {
  /**
   * True if the store always detects a duplicate event ID when the expected revision is `any`. EventStoreDB detects such a duplicate only
   * while the ID is in its in-memory cache. With a specific expected revision, it always detects duplicates.
   */
  readonly alwaysDeduplicates: boolean

  /**
   * Makes the server hide the stream's events at the given age, and remove them in its next scavenge. It does nothing if the stream
   * already has settings. Only a shared store has this method.
   *
   * @throws StoreUnavailableError
   */
  readonly expireStream?: (stream: string, maxAgeMs: number) => Promise<void>

  /**
   * Appends all events or none. The events are durable when the promise resolves.
   *
   * A retry with the same IDs and the same expected revision writes nothing, and returns the revision and position of the first append.
   * See `checkAppend` for the full rules. An append without events only checks the expected revision. It returns the revision and
   * position of the stream's last event, or -1 and -1n if the stream is empty.
   *
   * @throws StoreUnavailableError if the store is unreachable or cannot write, as on a full disk. The events may still have been written.
   * @throws StreamDeleted
   * @throws TypeError if a name is empty or not well-formed Unicode, or if `events` contains the same ID twice
   */
  append(stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): Promise<AppendResult>

  /**
   * Checks that an append would succeed now. Makes a test write, unless an append succeeded recently. Repeated checks do not increase the
   * size of the store.
   *
   * @throws StoreUnavailableError with the cause. The message also explains the fix if the problem is not transient.
   */
  assertWritable(): Promise<void>
}

/** A log whose reads include foreign events, which other programs wrote to the ledger's streams. */
export interface RawEventLog extends LogReader {
  /** Makes it a compile error to pass an `EventLog`, which would skip events. */
  readonly raw?: never
}

/**
 * The event store port. Every adapter passes the same conformance suite (`libs/store/test/port/conformance.ts`), and implements each capability
 * completely or not at all.
 */
export interface RawEventStore extends RawEventLog, LogWriter {}

/** A log whose reads leave out foreign events. See `filterForeignEvents`. */
export interface EventLog extends LogReader {
  /** The same log with its foreign events, which have `foreign` set. Read models, audit, migration, and erasure need every event. */
  readonly raw: RawEventLog
}

/** The store that features use. */
export interface EventStore extends EventLog, LogWriter {}

export const canHideEvents = <Log extends LogReader>(log: Log): log is Log & StreamRestrictions => log.inspectStream !== undefined

export const isSharedStore = <Log extends LogReader>(log: Log): log is Log & SharedAccess => log.syncRewrites !== undefined

/** The store is unreachable or cannot write. Clients get a 503 response. */
export class StoreUnavailableError extends Error {
  override readonly name: string = 'StoreUnavailableError'
}

/** This release cannot read the ledger correctly, and retrying will not help. The message states the step to take. */
export class UnreadableLedgerError extends StoreUnavailableError {
  override readonly name = 'UnreadableLedgerError'
}

/** The server is reachable, but an ACL denies access to one stream. */
export class StreamAccessDeniedError extends StoreUnavailableError {
  readonly deniedStream: string
  constructor(stream: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.deniedStream = stream
  }
}

/** The stream was permanently deleted on the server (a hard delete), so it can never be written to again. */
export class StreamDeleted extends Error {
  override readonly name = 'StreamDeleted'
  constructor(stream: string, options?: ErrorOptions) {
    super(`Stream ${stream} was permanently deleted from the event store`, options)
  }
}

/** The log no longer contains events that were read earlier, because an older backup was restored while this process was running. */
export class LogReplacedError extends Error {
  override readonly name = 'LogReplacedError'
  constructor() {
    super('The event log was truncated or replaced, which happens when an older backup is restored')
  }
}
