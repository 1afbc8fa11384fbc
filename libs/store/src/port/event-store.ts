import type { EventToAppend, RecordedEvent } from './event.js'
import type { CacheInvalidation } from './cache-invalidation.js'
import type { SharedAccess } from './shared-access.js'
import type { StreamRestrictions } from './stream-restrictions.js'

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

/** Lookups that need no read. A shared store cannot answer them, and returns undefined, so that the caller reads the stream. */
interface InstantLookups {
  /**
   * Returns the revision of the stream's last event, or -1 if the stream is empty. See `readLastRevision`.
   *
   * @throws StoreUnavailableError
   */
  readonly peekRevision: (stream: string) => number | undefined

  /** Returns those of the event IDs that the stream contains. */
  readonly peekIds: (stream: string, ids: readonly string[]) => ReadonlySet<string> | undefined
}

/** Changes or copies recorded history, for erasure, retention, and migration. */
interface HistoryEditing {
  /** True if `rewrite` must move a stream in one call. Otherwise, it can move a locked stream in several calls, oldest events first. */
  readonly movesStreamsAtomically: boolean

  /** Delays appends to a stream until the result is disposed. A store that moves streams atomically needs no lock, and delays nothing. */
  readonly lockStream: (stream: string) => Disposable

  /** Returns true while `lockStream` delays the appends to any stream. */
  readonly hasLockedStreams: () => boolean

  /**
   * Removes the old content of rewritten events from the disk, unless the store `keepsOriginals`. Reads and appends continue in the
   * meantime.
   *
   * @throws StoreUnavailableError in which case nothing has changed
   */
  readonly compact: () => Promise<void>

  /** Says why the store could not hold an event of another store unchanged, or returns undefined if it can. */
  readonly findCopyObstacle: (event: RecordedEvent) => string | undefined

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
export interface LogReader extends StreamRestrictions, SharedAccess {
  /** The name of the storage engine, for messages only. To decide something, use the property that names the difference. */
  readonly engine: string

  /** True if the original content of rewritten events stays on the disk, even after `compact`. Reads then mask it. */
  readonly keepsOriginals: boolean

  /** Returns true if reads replace the original event at this position, as of the last `syncRewrites`. */
  readonly isMasked: (position: bigint) => boolean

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

interface LogWriter extends HistoryEditing, InstantLookups {
  /**
   * True if the store always detects a duplicate event ID when the expected revision is `any`. EventStoreDB detects such a duplicate only
   * while the ID is in its in-memory cache. With a specific expected revision, it always detects duplicates.
   */
  readonly alwaysDeduplicates: boolean

  /**
   * Makes the server hide the stream's events at the given age, and remove them in its next scavenge. It does nothing if the stream
   * already has settings, or if the store cannot hide events.
   *
   * @throws StoreUnavailableError
   */
  readonly expireStream: (stream: string, maxAgeMs: number) => Promise<void>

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
 * The event store port. Every adapter implements all of it, and passes the same conformance suite
 * (`libs/store/test/port/conformance.ts`).
 */
export interface RawEventStore extends RawEventLog, LogWriter {}

/** A log whose reads leave out foreign events. See `filterForeignEvents`. */
export interface EventLog extends LogReader {
  /** The same log with its foreign events, which have `foreign` set. Read models, audit, migration, and erasure need every event. */
  readonly raw: RawEventLog
}

/** The store that features use. */
export interface EventStore extends EventLog, LogWriter {}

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
