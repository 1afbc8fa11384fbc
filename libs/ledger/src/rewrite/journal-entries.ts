// The stored format of the journal. A job that any release has left unfinished must still be readable.
import type { EmptiedEventData, Requester } from '#room'
import type { SilentInstance } from '../common/silent-instance.js'

export const mentionPolicies = ['replace', 'keep'] as const
export type MentionPolicy = (typeof mentionPolicies)[number]

/** An account ID with fewer bytes than this, such as `1` or `live`, is likely to appear in unrelated text by coincidence. */
const minDistinctiveBytes = 8

export const isDistinctive = (account: string): boolean => Buffer.byteLength(account) >= minDistinctiveBytes

/** Only for where nobody can be asked, such as an erasure that a release up to 0.15.0 has left unfinished. */
export const getDefaultMentionPolicy = (account: string): MentionPolicy => (isDistinctive(account) ? 'replace' : 'keep')

/** The number of rooms and events that an erasure changes. */
export interface ErasureCounts {
  readonly rooms: number
  readonly events: number
  /** The number of active rooms whose current text changes. Omitted if there are none. */
  readonly activeRoomsChanged?: number
}

/** The numbers of mentions of the account ID in text fields. A mention may be a coincidence. */
export interface MentionCounts {
  readonly total: number
  /** The number of mentions that the erasure leaves in place. */
  readonly kept: number
}

export interface ErasureSubject {
  readonly account: string
  /**
   * Whether to replace or keep mentions of the account ID in text fields. Without a choice, those in the account's own rooms and in the
   * access log are replaced, and one that may be about someone else rejects the erasure.
   */
  readonly mentions?: MentionPolicy | undefined
}

/** The expired events of one stream. */
export interface ExpiredEvents {
  readonly stream: string
  /** Runs of consecutive revisions, in ascending order. Both ends are inclusive. */
  readonly ranges: readonly (readonly [first: number, last: number])[]
  /** Set if the whole stream has expired. Its events move to this stream with a random name, because a room ID may identify a person. */
  readonly target?: string
  /** The `data` that remains in each event. Default: an empty object. */
  readonly data?: EmptiedEventData
}

/** What retention removes from one room. */
export interface RoomExpiry {
  readonly roomId: string
  /** True if the room's last broadcast expires, so that the room is no longer found. */
  readonly isWholeRoom: boolean
  /** Set if the room ID has no broadcast, for example because all its commands were rejected. */
  readonly isUnusedRoomId?: true
  /** The number of earlier broadcasts that have expired, or 0 for a whole room. */
  readonly lives: number
  /** The on-air stream comes first. After a crash, the next run finds the room only if its main stream is unchanged. */
  readonly streams: readonly ExpiredEvents[]
}

export interface JournalEntry {
  readonly erasureId: string
  /** The log position at which the work began. */
  readonly position: bigint
  readonly requestedAt: string
}

/** The entry with which an erasure or an import has taken an alias. */
export interface AliasEntry extends JournalEntry {
  readonly alias: string
  readonly isImport: boolean
}

/** A `RoomsEmptied` batch ends whole rooms. An `EventsEmptied` batch empties any other expired events. */
export type BatchType = 'RoomsEmptied' | 'EventsEmptied'

export interface PendingBatch extends JournalEntry {
  readonly type: BatchType
  /** The instance that began the batch. Releases up to 0.5.0 did not record it. */
  readonly instance?: string | undefined
  /** Set if the batch empties a room that takes several writes. Half a room cannot be planned again, so the plan is in the journal. */
  readonly longRoom?: RoomExpiry | undefined
}

export interface ErasureRequest extends ErasureSubject {
  /** The other instances that did not confirm an empty inbox before the erasure began. */
  readonly silentInstances?: readonly SilentInstance[]
  readonly reason: string
  readonly by: Requester
}

/**
 * An erasure request, plus the number of mentions of the account ID in text fields. The mentions are counted in advance, because they
 * cannot be counted once the events have been rewritten.
 */
export interface ErasureRequestWithCounts extends ErasureRequest {
  /** Undefined if the erasure was started by an earlier release, which did not count mentions. */
  readonly mentionCounts?: MentionCounts
  /** Undefined if the erasure was started by a release up to 0.2.0. */
  readonly plannedCounts?: ErasureCounts
}

/** An erasure that has begun and has not yet removed the account from every event. */
export interface PendingErasure extends ErasureRequestWithCounts, JournalEntry {
  /** The name that replaces the account, such as `erased:7`. */
  readonly alias: string
}
