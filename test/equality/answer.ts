import type { EventStore } from '#store'
import type { EmittedEvent, ProjectionDefinition } from '#store/projections'

/** Soft-deletes a stream, which allows later appends, or tombstones it. Does nothing on stores that support neither. */
export type Remove = (stream: string, how: 'deleted' | 'tombstoned') => Promise<void>
export type Step = (store: EventStore, remove: Remove) => Promise<void>

/** The input for a projection engine, and the outputs to read afterward. */
export interface Question {
  readonly definition: ProjectionDefinition
  /** Runs before the projection is created. */
  readonly before?: Step
  /** Run after the projection is created. The projection catches up after each step. */
  readonly steps: readonly Step[]
  /** IDs of events that were deleted before the projection could process them. */
  readonly unseen?: ReadonlySet<string>
  /** The streams that the projection may emit to. */
  readonly outputs: readonly string[]
  readonly partitions: readonly string[]
}

export type Entry = Pick<EmittedEvent, 'type' | 'data' | 'metadata'>

/** The output of a projection engine. */
export interface Answer {
  readonly faulted: boolean
  /** The emitted events of each stream, in order. */
  readonly emitted: Readonly<Record<string, readonly Entry[]>>
  /** The state of each partition. As in EventStoreDB, an unknown partition has the state `{}`. */
  readonly states: Readonly<Record<string, unknown>>
}
