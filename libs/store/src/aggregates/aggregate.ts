import type { RecordedEvent } from '../port/event.js'

/** The state of a stream at one revision. Readers share it, so it is never mutated. */
export interface VersionedState<State> {
  readonly state: State
  /** The revision of the last event in the state, or -1 if the stream is empty. */
  readonly revision: number
  /** The log position of the last event in the state, or -1n if the stream is empty. */
  readonly position: bigint
}

/** Defines how the state of one kind of aggregate is built from its events. */
export interface AggregateDefinition<State> {
  readonly initialState: () => State
  /**
   * Applies events in order and returns a new state. It must be pure, because readers still use the old state. It receives a batch of
   * events, because some states are cheaper to update once per batch than once per event.
   */
  readonly evolve: (state: State, events: readonly RecordedEvent[]) => State
  /** Set this if the state depends only on the stream's last event. A cache miss then reads only that event. Default: false. */
  readonly lastEventOnly?: boolean
  /** Set this if `evolve` must see foreign events, to tell their revisions from those of missing events. Default: false. */
  readonly evolvesForeignEvents?: boolean
  /** How to shrink the state of a long stream. Default: `noCompaction`. */
  readonly compaction?: Compaction<State>
}

/**
 * Keeps the states of long streams small. A compacted state omits old history that new events rarely depend on. If `evolve` or a command's
 * `decide` function needs that history, the function throws and is called again with the full state.
 *
 * Compacted states and snapshots are only caches. The stream is the source of truth.
 */
export interface Compaction<State> {
  /** Removes old history from a state. Returns the state unchanged if there is nothing to remove. */
  readonly compact: (state: State) => State
  readonly isCompacted: (state: State) => boolean
  /** Recognizes the error that `evolve` or a decision throws when it needs the omitted history. */
  readonly needsFullState: (error: unknown) => boolean
  /** Returns a persisted compacted state, so that a cache miss reads only the events after it. */
  readonly loadSnapshot?: (stream: string) => VersionedState<State> | undefined
}

export const noCompaction = <State>(): Compaction<State> => ({
  compact: (state) => state,
  isCompacted: () => false,
  needsFullState: () => false,
})
