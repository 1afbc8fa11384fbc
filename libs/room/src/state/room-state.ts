import type { RecordedFact, RoomEvent, RoomInfo, Statistics } from '../events/events.js'
import type { Operation } from '../attribution/operation.js'
import type { RecordedReview } from '../events/reviews.js'
import type { LifecycleState } from '../time/timeline.js'

/**
 * The range in which an unknown time falls: later than `after` and no later than `by`. If `after` is `null`, there is no known lower bound.
 * @schemaName Within
 */
export interface TimeBounds {
  readonly after: string | null
  readonly by: string
}

/** The state of a room during one broadcast, from its creation to its destruction. `null` means that a value is unknown. */
export interface Life {
  readonly life: number
  readonly status: 'active' | 'destroyed'
  /** `created` if the ledger recorded the room's creation, or `observed` if the room already existed when the ledger first saw it. */
  readonly origin: 'created' | 'observed'
  readonly owner: string | null
  readonly admins: readonly string[]
  readonly info: RoomInfo
  readonly metadata: Readonly<Record<string, string | null>>
  readonly createdAt: string | null
  readonly updatedAt: string
  /** When the room was destroyed. If only a reconciliation check found that it was gone, this is the time of the check. */
  readonly destroyedAt: string | null
  /** The period in which the room was destroyed. Set only if a reconciliation check found that it was gone. */
  readonly destroyedWithin?: TimeBounds
  readonly destroyCause: string | null
  /** The IDs of the events that report the room's destruction. The first event ended the broadcast, and the rest are repeated reports. */
  readonly destroyedBy: readonly string[]
  readonly statistics: Statistics | null
}

/**
 * A room's lifecycle state after the last broadcast that the retention policy removed. For example, if broadcasts 1 and 2 were removed,
 * `life` is 2, so the next broadcast keeps the number 3.
 */
export interface EmptiedLives extends LifecycleState {
  readonly isOpen: false
  readonly endedAt: string
}

/** The state of a room, folded from the events in its stream. It is immutable plain data, which the room index stores as JSON. */
export interface RoomState {
  /** The broadcast number just before the first of `facts`, and whether the room was open. Default: `emptied`, or no broadcast. */
  readonly lifecycleBefore?: LifecycleState
  /** Set only if the retention policy has removed the room's oldest broadcasts. */
  readonly emptied?: EmptiedLives
  /** The vendor-reported events, without duplicates, sorted by `compareFacts`. */
  readonly facts: readonly RecordedFact[]
  /** The state of the room's current or most recent broadcast, or undefined if no event shows that the room ever existed. */
  readonly life: Life | undefined
  readonly operations: readonly Operation[]
  /** The request and outcome events, in recording order. They are needed to rebuild the operations as of an earlier time. */
  readonly calls: readonly RoomEvent[]
  readonly reviews: readonly RecordedReview[]
  /** The number of `SubjectErased` events in the stream. Omitted if there are none. */
  readonly erasures?: number
  /**
   * The revision of the first event read, or -1 if there is none. A value above 0 means that earlier events were deleted from the store.
   */
  readonly firstRevision: number
  /**
   * The revision of the last vendor-reported event, or -1 if there is none. It is the room's ETag. Requests and outcomes do not change it.
   */
  readonly factRevision: number
  /** When the last vendor-reported event was recorded, or an empty string if there is none. */
  readonly heardAt: string
}

/** The part of a room's state from which its timeline is built. */
export type RoomFacts = Pick<RoomState, 'facts' | 'lifecycleBefore' | 'emptied'>

export const initialRoomState: RoomState = {
  facts: [],
  life: undefined,
  operations: [],
  calls: [],
  reviews: [],
  firstRevision: -1,
  factRevision: -1,
  heardAt: '',
}
