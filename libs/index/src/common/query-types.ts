import type { OperationKind, OperationStatus, RoomFlag, RoomView } from '#room'
import type { AnyOf } from './paging.js'

export interface RoomFilter {
  readonly status?: 'active' | 'destroyed'
  readonly roomId?: AnyOf
  readonly owner?: AnyOf
  readonly category?: number
  readonly activityStatus?: number
  readonly isPublicVisible?: boolean
  /** Matches rooms that changed at or after this time (RFC 3339, UTC, with milliseconds). */
  readonly updatedSince?: string
  /** Matches rooms with an event recorded at or after this time, regardless of when it occurred. RFC 3339, in UTC, with milliseconds. */
  readonly recordedSince?: string
  /** A case-insensitive substring of the room's ID, name, or owner. */
  readonly q?: string
  /** Default: `-updatedAt`. */
  readonly sort?: RoomSort
}
export type RoomSort = 'updatedAt' | 'createdAt' | 'roomId' | '-updatedAt' | '-createdAt' | '-roomId'

export interface OperationFilter {
  /** Matches operations of any of these kinds. */
  readonly kind?: readonly OperationKind[]
  /** Matches operations with any of these statuses. */
  readonly status?: readonly OperationStatus[]
  readonly roomId?: string
  /** Matches the requester's ID or name. */
  readonly requestedBy?: string
  readonly onBehalfOf?: string
  /** Selects or excludes the attempts that failed with one of the vendor's error codes, and whose retry succeeded. */
  readonly retries?: { readonly isRetried: boolean; readonly errorCodes: readonly number[] } | undefined
  /** Matches operations that were requested at or after this time (RFC 3339, UTC, with milliseconds). */
  readonly since?: string
  /** Another name for `since`. If both are given, the later time counts. */
  readonly from?: string
  /** Matches operations that were requested before this time. */
  readonly to?: string
}

/** A room as it appears in lists. */
export interface IndexedRoom extends RoomView {
  /**
   * Conditions that may need attention. `gap`: an owner change is missing. `late`: an event was recorded after a newer event of the same
   * broadcast. `uncertain`: the current state is in doubt, because a change was reported after the room was destroyed or an operation has
   * an unknown outcome. `anomaly`: the room has an unreported owner change, a change after it was destroyed, an implausible timestamp, or
   * an operation that was not carried out or was never confirmed by a callback.
   */
  readonly flags: readonly RoomFlag[]
}

/**
 * Summarizes the changes that were found by reconciliation and never reported by a callback. Times are RFC 3339, or null if there is no
 * such time.
 */
export interface UnreportedChangeSummary {
  readonly changes: number
  /** How many of these changes are owner changes that were not requested through this service. */
  readonly unexplainedOwners: number
  /** When the most recent unreported change was found, even if that was before the requested period. */
  readonly foundAt: string | null
  /** When the service last received a callback that reported a change. */
  readonly callbackAt: string | null
}

/** @schemaName FoundRoom */
export interface RoomSearchResult extends Pick<RoomView, 'roomId' | 'owner' | 'status'> {
  readonly roomName: string | null
}

/**
 * An account that has owned or changed a room, a credential that sent a command, or a person for whom a command was sent.
 * @schemaName FoundAccount
 */
export interface AccountSearchResult {
  readonly account: string
  /** The number of active rooms that the account owns. */
  readonly activeRooms: number
}

export interface SearchResults {
  readonly rooms: readonly RoomSearchResult[]
  readonly accounts: readonly AccountSearchResult[]
}

/** A change that no callback has reported. */
export interface UnreportedChange {
  readonly roomId: string
  /** The event that records what the reconciliation check found. */
  readonly eventId: string
  readonly foundAt: string
}
