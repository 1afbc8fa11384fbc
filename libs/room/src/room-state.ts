import type { RecordedFact, RoomEvent, RoomInfo, Statistics } from './events.js'
import type { Operation } from './operations.js'
import type { RecordedReview } from './reviews.js'
import type { LifecycleState } from './timeline.js'

/**
 * The bounds of an unknown moment: later than `after` (`null`: not even that is known), and no later than `by`.
 * @schemaName Within
 */
export interface TimeBounds {
  readonly after: string | null
  readonly by: string
}

/** One life of a room, as the facts show it. `null` = not known. */
export interface Life {
  readonly life: number
  readonly status: 'active' | 'destroyed'
  /** `created`: its beginning was seen. `observed`: it existed when first heard of. */
  readonly origin: 'created' | 'observed'
  readonly owner: string | null
  readonly admins: readonly string[]
  readonly info: RoomInfo
  readonly metadata: Readonly<Record<string, string>>
  readonly createdAt: string | null
  readonly updatedAt: string
  /** Time of the look, if only a look found the room gone. */
  readonly destroyedAt: string | null
  /** Only there: between which moments it was destroyed. */
  readonly destroyedWithin?: TimeBounds
  readonly destroyCause: string | null
  /** Ids of the facts that report its end: the one that ended it, and those that only repeat it. */
  readonly destroyedBy: readonly string[]
  readonly statistics: Statistics | null
}

/** A stretch of a broadcast with one owner. `account: null`: nobody knows who it was. */
export interface OwnerTime {
  readonly account: string | null
  /** `null`: before the first that was heard of the room. */
  readonly since: string | null
  /** `null`: still, or until the end that nobody saw. */
  readonly until: string | null
  /** `null` where one of them is. @fraction */
  readonly seconds: number | null
}

/** Accounts and credentials that have acted in a room, and accounts that were named in it. */
export interface RoomActors {
  /** When the first action was recorded; absent while there is none. */
  readonly firstRecordedAt?: string
  /** Kind and id of each, as JSON. */
  readonly acted: readonly string[]
  readonly named: readonly string[]
}

/**
 * The sum of the facts that were left out of a room. Facts that later ones depend on stay among `sorted`, since a change of owner, say,
 * ends the time of the owner before.
 */
export interface RoomSnapshot {
  /** RFC 3339: facts that happened by then are taken into account here. */
  readonly until: string
  /** State before the first fact that is held. */
  readonly from: LifecycleState
  readonly life: Life | undefined
  /** The greatest revision of the facts of `life`: one that is newer and was recorded before makes them late. */
  readonly lifeRevision: number
  /** Of the facts until then, the one recorded last. */
  readonly last: Pick<RoomState, 'factRevision' | 'heardAt'>
  /** Facts whose time was not believed, and may be by now: when one comes again, it counts from another time. */
  readonly misdated: readonly RecordedFact[]
  readonly isBackfilled: boolean
  readonly flags: { readonly gap: boolean; readonly late: boolean; readonly anomaly: boolean }
  /** The owners of `life` before the last one. */
  readonly owners: readonly OwnerTime[]
  /** When something was last recorded that a row of the room's broadcasts shows. */
  readonly toldAt: string
  readonly actors: RoomActors
}

/** The answer depends on facts that were left out: read the room whole, and ask again. */
export class FullHistoryRequired extends Error {
  override readonly name = 'PastNeeded'
}

/** Everything that the stream of one room id says. Plain data; never changed in place. */
export interface RoomState {
  /** Absent: nothing of the room was left out. */
  readonly snapshot?: RoomSnapshot
  /** The facts in the order of their times (`compareMoments`), each once. */
  readonly facts: readonly RecordedFact[]
  /** The newest life; undefined while no fact reports a room. */
  readonly life: Life | undefined
  readonly operations: readonly Operation[]
  /** The requests and outcomes behind the operations, in the order of recording: an earlier state can be rebuilt from them. */
  readonly calls: readonly RoomEvent[]
  readonly reviews: readonly RecordedReview[]
  /** How many events say that accounts were erased from the room's record; absent: none. */
  readonly erasures?: number
  /** Of the first event that was read. Above 0: what came before is gone, since event stores let people delete it. -1 while there is none. */
  readonly firstRevision: number
  /** Revision of the fact recorded last; -1 while there is none. It is the room's ETag: our own requests do not change it. */
  readonly factRevision: number
  /** When that fact was recorded; empty while there is none. */
  readonly heardAt: string
}

export const initialRoom: RoomState = {
  facts: [],
  life: undefined,
  operations: [],
  calls: [],
  reviews: [],
  firstRevision: -1,
  factRevision: -1,
  heardAt: '',
}
