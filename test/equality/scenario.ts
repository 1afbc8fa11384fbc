import type { EventStore } from '#store'
import type { EmittedEvent, ProjectionDefinition } from '#store/projections'

/** Soft-deletes a stream, which allows later appends, or tombstones it. Does nothing on stores that support neither. */
export type RemoveStream = (stream: string, mode: 'deleted' | 'tombstoned') => Promise<void>
export type ScenarioStep = (store: EventStore, remove: RemoveStream) => Promise<void>

/** The input for a projection engine, and the outputs to read afterward. */
export interface ProjectionScenario {
  readonly definition: ProjectionDefinition
  /** Runs before the projection is created. */
  readonly before?: ScenarioStep
  /** Run after the projection is created. The projection catches up after each step. */
  readonly steps: readonly ScenarioStep[]
  /** IDs of events that were deleted before the projection could process them. */
  readonly unseen?: ReadonlySet<string>
  /** The streams that the projection may emit to. */
  readonly outputs: readonly string[]
  readonly partitions: readonly string[]
}

export type EmittedEntry = Pick<EmittedEvent, 'type' | 'data' | 'metadata'>

/** The output of a projection engine. */
export interface ProjectionOutput {
  readonly faulted: boolean
  /** The emitted events of each stream, in order. */
  readonly emitted: Readonly<Record<string, readonly EmittedEntry[]>>
  /** The state of each partition. As in EventStoreDB, an unknown partition has the state `{}`. */
  readonly states: Readonly<Record<string, unknown>>
}
