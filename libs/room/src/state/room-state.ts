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

/** A period of a broadcast with a single owner. `account` is `null` if the owner is unknown. */
export interface OwnerTime {
  readonly account: string | null
  /** When the period began, or `null` if it began before the room's first recorded event. */
  readonly since: string | null
  /** When the period ended. It is `null` if the period is ongoing, or if it lasted until the room was destroyed at an unknown time. */
  readonly until: string | null
  /** The duration in seconds, or `null` if `since` or `until` is `null`. @fraction */
  readonly seconds: number | null
}

/** The accounts and credentials that have made changes to a room, and the accounts that the room's events mention. */
export interface RoomActors {
  /** When the first change by an account or credential was recorded. Omitted if there has been no such change. */
  readonly firstRecordedAt?: string
  /** The accounts and credentials that have made changes to the room, as keys from `getActorKey`. */
  readonly acted: readonly string[]
  /** The accounts that an event has listed as an owner or administrator. */
  readonly named: readonly string[]
}

/**
 * A summary of the events that `compactRoom` removed from a room's state. An old event stays in `RoomState.facts` if later events depend on
 * it. For example, the event that reported the previous owner is kept, so that an owner change can end that owner's period.
 */
export interface RoomSnapshot {
  /** The snapshot covers all events that occurred at or before this time (RFC 3339). */
  readonly until: string
  /** The room's broadcast number and whether it was open, just before the first event that compaction retained. */
  readonly from: LifecycleState
  /** The state of the room's most recent broadcast as of `until`. */
  readonly life: Life | undefined
  /** The highest stream revision among the events of the most recent broadcast. It is used to detect events that arrived out of order. */
  readonly lifeRevision: number
  /** The revision and recording time of the last recorded event that the snapshot covers. */
  readonly last: Pick<RoomState, 'factRevision' | 'heardAt'>
  /**
   * Events with an implausible vendor timestamp that is later than `until`. That timestamp becomes plausible as time passes. The events are
   * retained so that a retry of the same callback is still recognized as a duplicate then.
   */
  readonly misdated: readonly RecordedFact[]
  readonly isBackfilled: boolean
  readonly flags: { readonly gap: boolean; readonly late: boolean; readonly anomaly: boolean }
  /** The ownership periods of the most recent broadcast, except for the last owner's period. */
  readonly owners: readonly OwnerTime[]
  /** The recording time of the last event in the snapshot that changed one of the room's broadcasts. */
  readonly toldAt: string
  readonly actors: RoomActors
}

/**
 * A room's lifecycle state after the last broadcast that the retention policy removed. For example, if broadcasts 1 and 2 were removed,
 * `life` is 2, so the next broadcast keeps the number 3.
 */
export interface EmptiedLives extends LifecycleState {
  readonly isOpen: false
  readonly endedAt: string
}

/** Thrown when a result depends on events that compaction removed. The caller should load the room's full history and try again. */
export class FullHistoryRequiredError extends Error {
  override readonly name = 'FullHistoryRequiredError'
}

/** The state of a room, folded from the events in its stream. It is immutable plain data, which the room index stores as JSON. */
export interface RoomState {
  /** The snapshot of older events. Set only if the state has been compacted. */
  readonly snapshot?: RoomSnapshot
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
