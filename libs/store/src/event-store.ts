import type { EventToAppend, RecordedEvent } from './event.js'

/** The expected state of a stream: any, no event (`noStream`), some event (`exists`), or the revision of its last event. */
export type ExpectedRevision = 'any' | 'noStream' | 'exists' | number

/**
 * An append either happened (now, or earlier with the same ids) or met another revision than expected.
 * `idempotent` says whether it had happened earlier; EventStoreDB does not say it.
 */
export type AppendResult =
  | { readonly ok: true; readonly revision: number; readonly position: bigint; readonly idempotent: boolean | 'unknown' }
  | { readonly ok: false; readonly expected: ExpectedRevision; /** -1 when the stream has no event */ readonly actual: number }

export interface ReadStreamOptions {
  readonly direction?: 'forwards' | 'backwards'
  /** First revision to give (inclusive). Default: the first event forwards, the last one backwards. */
  readonly from?: number
  /** At most this many events. Default: all. */
  readonly limit?: number
}

export interface ReadAllOptions {
  /** Give events after this position (exclusive). Default: from the beginning. */
  readonly after?: bigint
  /** Only streams whose name begins with one of these. Default: every stream. */
  readonly prefixes?: readonly string[]
  readonly limit?: number
}

export interface FollowOptions {
  /** Give events after this position (exclusive). Default: from the beginning. */
  readonly after?: bigint
  /** Only streams whose name begins with one of these. Default: every stream. */
  readonly prefixes?: readonly string[]
  /** Under load, events may gather for some tenths of a second. Call `wakeFollowers` to get them sooner. Default false. */
  readonly canWait?: boolean
  /** Ends it at once; the iteration then finishes without an error. */
  readonly signal?: AbortSignal
}

/** A recorded event, and what takes its place. */
export interface EventReplacement {
  readonly before: RecordedEvent
  readonly after: RecordedEvent
}

/** Recorded events that are others now (`EventStore.rewrite`). */
export interface RewriteSummary {
  /** The streams that they stand in, and those that they stood in. */
  readonly streams: readonly string[]
  /** Ids that are others now, each with the new one. */
  readonly ids: readonly (readonly [before: string, now: string])[]
}

export interface LogBatch {
  readonly events: readonly RecordedEvent[]
  /** Everything up to here has been looked at, also what the prefixes left out. */
  readonly position: bigint
  /** Nothing was behind it in the log: what follows is live. */
  readonly caughtUp: boolean
  /** Streams that somebody deleted for good, as far as the store allows it; their events may still be among those of the log. */
  readonly deleted?: readonly string[]
  /** Events up to here that are others now than the follower may have got them. Left out: those who rewrite them tell it another way. */
  readonly rewritten?: RewriteSummary
}

/** The readable part of a store: everything computed from the log needs no more. */
export interface EventLog {
  /** Human-readable name of the engine, for logs and test output. */
  readonly engine: string

  /** Reads one stream; a missing or deleted one gives nothing, one that was truncated begins later. Sees every append that was acknowledged before the reading began. */
  readStream(stream: string, options?: ReadStreamOptions): AsyncIterable<RecordedEvent>

  /** Reads the whole log in the order of positions, as far as it reached when the reading began, then ends. */
  readAll(options?: ReadAllOptions): AsyncIterable<RecordedEvent>

  /**
   * Catches up from `after`, then goes on live, without a gap and without a repeat, in batches of what lies ready. Says that it
   * has caught up each time it reaches the end of the log. Reads at the consumer's pace: a slow one holds nothing back but itself.
   */
  follow(options?: FollowOptions): AsyncIterable<LogBatch>

  /** Has the followers of this log read on now: under load they let events gather first. Left out: they never do. */
  readonly wakeFollowers?: () => void

  /** Position of the last event in the log; -1n when it is empty. */
  head(): Promise<bigint>

  /** The last event of all streams whose name begins with one of these; undefined when there is none. */
  last(prefixes: readonly string[]): Promise<RecordedEvent | undefined>

  /** True if an event of that id stands in the stream. Left out: only reading tells. */
  hasEvent?(stream: string, id: string): boolean

  /** True if the stream was found deleted for good when it was last read. Left out: this store deletes none. */
  isDeleted?(stream: string): boolean

  close(): Promise<void>
}

/**
 * The store of events. Every adapter passes the same conformance suite (`libs/store/test/conformance.ts`).
 */
export interface EventStore extends EventLog {
  /**
   * True if it recognises an event that is appended again with `any`, however late. EventStoreDB does for as long as it has the id in
   * memory, and always where a revision is expected.
   */
  readonly alwaysDeduplicates: boolean

  /**
   * Revision of the stream's last event, -1 when there is none: a lookup in memory as a rule. Left out: other processes may write,
   * and only reading tells.
   * @throws StoreUnavailable
   */
  readonly revisionOf?: (stream: string) => number

  /**
   * Appends all events, or none. Durable when it resolves.
   * A retry with the same ids and the same expectation answers `ok` with the revision and position of the first time, and
   * writes nothing (the rule in full: `checkAppend`). Without events it only checks the expectation; revision and position are
   * then those of the stream's last event, -1 and -1n when it has none.
   * @throws StoreUnavailable when the store cannot be reached or cannot write (disk full); the events may still have been written.
   * @throws StreamDeleted
   * @throws TypeError when a name is empty or no well-formed Unicode, or one id stands twice in `events`.
   */
  append(stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): Promise<AppendResult>

  /**
   * Puts other content in the place of recorded events: id, type, data and metadata, and the stream for all events of one. Each stream
   * changes as a whole. The last event of the log cannot be rewritten. Left out: this store keeps what was written for good.
   * @returns false: another process has rewritten one of them since it was read, and nothing has changed
   * @throws StoreUnavailable any number of the streams may have been rewritten
   */
  readonly rewrite?: (events: readonly EventReplacement[]) => Promise<boolean>

  /** Changes whenever this store begins to return rewritten events. A cache of events is valid only while the value stays the same. */
  readonly rewriteVersion?: () => number

  /**
   * Present if other processes may rewrite events too: looks for their rewritings, and shows them from then on.
   * @returns the position of the last rewriting: a follower that has passed it has heard of all; -1n before the first
   * @throws StoreUnavailable
   */
  readonly syncRewrites?: () => Promise<bigint>

  /**
   * Removes from the disk what rewritten events held; others read and append meanwhile. Left out: the disk is not the store's own.
   * @throws StoreUnavailable nothing has changed then
   */
  readonly compact?: () => Promise<void>

  /**
   * Checks that an append would work now. Tried for real if no append has shown it lately, without leaving anything that grows.
   * @throws StoreUnavailable with what is wrong, and what to do where it does not end by itself
   */
  assertWritable(): Promise<void>
}

/** The store cannot be reached or cannot write. The outward answer is 503. */
export class StoreUnavailable extends Error {
  override readonly name: string = 'StoreUnavailable'
}

/** Somebody deleted the stream at the server for good (a hard deletion): nothing can be written to it any more. */
export class StreamDeleted extends Error {
  override readonly name = 'StreamDeleted'
  constructor(stream: string, options?: ErrorOptions) {
    super(`the stream ${stream} was deleted at the store`, options)
  }
}

/** The log is another one than it was when it was first read: an older copy was restored while this process ran. */
export class LogReplaced extends Error {
  override readonly name = 'LogReplaced'
  constructor() {
    super('the log at the store is shorter than it was, or another one: an older copy was restored')
  }
}
