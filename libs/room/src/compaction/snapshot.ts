/**
 * Compaction limits the memory that a long-lived room uses, by replacing its older events with a snapshot. Only this directory knows about
 * it. To the rules, a compacted room is a room with fewer facts.
 *
 * - `compact-room.ts` chooses where the snapshot ends, and `retained-events.ts` which older events stay.
 * - `entry.ts` checks whether an event, a decision, or a query needs a removed event.
 * - `results.ts` completes a rule's result with the snapshot.
 */
import type { RoomActors } from '../anomalies/operators-new-to-room.js'
import type { OwnerTime } from '../broadcasts/owner-times.js'
import { bytesPerItem, estimateEventsBytes, estimateValueBytes } from '../state/memory-use.js'
import type { Life, RoomState } from '../state/room-state.js'

/** A room's state as the caches keep it. */
export interface CachedRoom extends RoomState {
  /** Set only if the state has been compacted. */
  readonly snapshot?: RoomSnapshot
}

/** The highest revision and times among the facts that report a room's existence, owner, or attributes. */
export interface LastReport {
  readonly revision: number
  readonly occurredAt: string
  readonly recordedAt: string
}

/**
 * A summary of a room's older events. An old event also stays in `RoomState.facts` if later events depend on it. For example, the event
 * that reported the previous owner is kept, so that an owner change can end that owner's period.
 */
export interface RoomSnapshot {
  /** The snapshot covers all events that occurred at or before this time (RFC 3339). */
  readonly until: string
  /** The state of the room's most recent broadcast as of `until`. */
  readonly life: Life | undefined
  /** The latest possible end of the broadcast before that one. */
  readonly previousEnd: string | undefined
  /** The highest stream revision among the events of the most recent broadcast. It is used to detect events that arrived out of order. */
  readonly lifeRevision: number
  /** The revision and recording time of the last recorded event that the snapshot covers. */
  readonly last: Pick<RoomState, 'factRevision' | 'heardAt'>
  readonly lastReport: LastReport
  /**
   * The implausible vendor timestamps that are later than `until`. Such a timestamp becomes plausible as time passes, and a retry of its
   * callback must then still be recognized as a duplicate.
   */
  readonly claimedTimes: readonly string[]
  readonly isBackfilled: boolean
  /** True if evidence that fits nowhere concerns the most recent broadcast. */
  readonly hasConflictingEvidence: boolean
  /** True if the last owner of the most recent broadcast has taken it over. */
  readonly isTakenOver: boolean
  readonly flags: { readonly gap: boolean; readonly late: boolean; readonly anomaly: boolean }
  /** The ownership periods of the most recent broadcast, except for the last owner's period. */
  readonly owners: readonly OwnerTime[]
  /** The recording time of the last event in the snapshot that changed one of the room's broadcasts. */
  readonly toldAt: string
  readonly actors: RoomActors
}

/** Only the snapshot's values are counted beside the facts, because the current ones are the same strings as one of those. */
export const estimateRoomBytes = ({ facts, operations, calls, snapshot }: CachedRoom): number =>
  (1 + operations.length + calls.length) * bytesPerItem + estimateEventsBytes(facts) + estimateValueBytes(snapshot?.life?.metadata)
