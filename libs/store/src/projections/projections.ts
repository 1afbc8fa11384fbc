import type { Json, JsonObject, RecordedEvent } from '#store'

/** An event that a projection wrote. */
export interface EmittedEvent {
  readonly stream: string
  /** Grows by one; after a rebuild the numbers go on, they do not begin again. */
  readonly revision: number
  readonly id: string
  readonly type: string
  readonly data: Json
  readonly metadata: JsonObject
}

export interface ReadEmittedOptions {
  /** First revision to give (inclusive). Default: the first visible one forwards, the last one backwards. */
  readonly from?: number
  readonly direction?: 'forwards' | 'backwards'
  readonly limit?: number
}

export interface ProjectionStatus {
  readonly name: string
  readonly status: 'Running' | 'Stopped' | 'Faulted'
  /** Why it is faulted, or what it waits for; `null` when there is nothing to say. */
  readonly stateReason: string | null
  /** Everything in the log up to here has been handled; -1n before the first event. */
  readonly position: bigint
  /** Position of the last event in the log; the projection has caught up when `position >= head`. */
  readonly head: bigint
  readonly caughtUp: boolean
  /** How often it was rebuilt: 1 for the first run. */
  readonly epoch: number
  readonly version: number
  /** Events handed to a handler in this epoch. */
  readonly eventsProcessed: number
}

/** Projections that run, here or at the server, and what they emitted. */
export interface Projections {
  /** Deploys them where a server runs them; resolves before they have caught up. */
  start(): Promise<void>
  /** Frees the memory of this process; a server's projections go on. */
  stop(): Promise<void>
  /** Reads an emitted stream; a missing one gives nothing. Only the current epoch is shown. */
  readEmitted(stream: string, options?: ReadEmittedOptions): AsyncIterable<EmittedEvent>
  /** The entries for consecutive events of the source, in their order. */
  readEmittedFor(stream: string, events: readonly RecordedEvent[]): Promise<readonly Json[]>
  status(): Promise<ProjectionStatus[]>
  /** True if the status of each is `Running`. Unlike `status`, it does not count the events that they are behind. */
  areRunning(): Promise<boolean>
  /**
   * Starts a new epoch: old output disappears at once, the log is read from the beginning.
   * Resolves when it has caught up with the log as it stood at the call.
   * @throws when the name is unknown, or the projection faults on the way.
   */
  rebuild(name: string): Promise<void>
  /** Lets a faulted projection go on from its checkpoint. @throws when the name is unknown. */
  enable(name: string): Promise<void>
}
