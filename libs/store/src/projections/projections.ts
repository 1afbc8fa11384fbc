import type { Json, JsonObject, RecordedEvent } from '#store'

/** An event that a projection processes. */
export interface SourceEvent extends Pick<RecordedEvent, 'stream' | 'revision' | 'id' | 'type'> {
  readonly data: object
  readonly metadata: object
}

/** An event that a projection emitted. */
export interface EmittedEvent {
  readonly stream: string
  /** Increases by one per entry. On EventStoreDB, the numbering continues after a rebuild instead of restarting. */
  readonly revision: number
  readonly id: string
  readonly type: string
  readonly data: Json
  readonly metadata: JsonObject
}

export interface ReadEmittedOptions {
  /** The first revision to return (inclusive). Default: the first visible entry, or the last when reading backward. */
  readonly from?: number
  readonly direction?: 'forwards' | 'backwards'
  readonly limit?: number
}

export interface ProjectionStatus {
  readonly name: string
  readonly status: 'Running' | 'Stopped' | 'Faulted'
  /** Why the projection is faulted or what it is waiting for, or null if there is nothing to report. */
  readonly stateReason: string | null
  /** The projection has processed its input up to this position. It is -1n before the first event. */
  readonly position: bigint
  /** The position of the last input event. The projection has caught up when `position >= head`. */
  readonly head: bigint
  readonly caughtUp: boolean
  /** Starts at 1 and increases with each rebuild. */
  readonly epoch: number
  readonly version: number
  /** The number of events that the projection has handled since it was created or last rebuilt. */
  readonly eventsProcessed: number
}

/** Manages the projections and reads their output. They run either in this process or on the EventStoreDB server. */
export interface Projections {
  /** Deploys the projections if a server runs them. Does not wait for them to catch up. */
  start(): Promise<void>
  /** Frees the memory used in this process. Projections on a server keep running. */
  stop(): Promise<void>
  /**
   * Returns the entries that were emitted for the given source events. The events must belong to one stream and be sorted by revision. If
   * the list skips some events, the result may include their entries too.
   */
  readEmittedFor(stream: string, events: readonly SourceEvent[]): Promise<readonly Json[]>
  status(): Promise<ProjectionStatus[]>
  /** Returns true if every projection is `Running`. It is cheaper than `status`, because it does not measure their lag. */
  areRunning(): Promise<boolean>
  /**
   * Discards the projection's output immediately and reprocesses the log from the start. Resolves when the projection has caught up with
   * the events that existed at the time of the call.
   *
   * @throws if the name is unknown, or if the projection faults during the rebuild
   */
  rebuild(name: string): Promise<void>
  /**
   * Resumes a faulted projection from its checkpoint.
   *
   * @throws if the name is unknown
   */
  enable(name: string): Promise<void>
  /** Restarts all projections of the server from their checkpoints. Nothing else frees one that hangs without a fault. */
  restartAll(): Promise<void>
}

/** The projections of a server, which stores their output. */
export interface ServerProjections extends Projections {
  /** Reads a projection's output stream, omitting entries from before the last rebuild. A missing stream yields nothing. */
  readEmitted(stream: string, options?: ReadEmittedOptions): AsyncIterable<EmittedEvent>
}
