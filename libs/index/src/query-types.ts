import type { OperationStatus, RoomFlag, RoomView } from '#room'

export interface RoomFilter {
  readonly status?: 'active' | 'destroyed'
  readonly owner?: string
  readonly category?: number
  readonly activityStatus?: number
  readonly isPublicVisible?: boolean
  /** RFC 3339 UTC with milliseconds. */
  readonly updatedSince?: string
  /** Something was recorded of the room then or later, whenever it happened. RFC 3339 UTC with milliseconds. */
  readonly recordedSince?: string
  /** Part of the id, the name or the owner, in any case. */
  readonly q?: string
  /** Default `-updatedAt`. */
  readonly sort?: RoomSort
}
export type RoomSort = 'updatedAt' | 'createdAt' | 'roomId' | '-updatedAt' | '-createdAt' | '-roomId'

export interface OperationFilter {
  /** One of these. */
  readonly status?: readonly OperationStatus[]
  readonly roomId?: string
  readonly requestedBy?: string
  /** RFC 3339 UTC with milliseconds. */
  readonly since?: string
}

/** A room as the index has it. */
export interface IndexedRoom extends RoomView {
  /**
   * What to look at. `gap`: a change of its owners is missing. `late`: a fact was recorded after a newer one of its life. `uncertain`:
   * what it is now is in doubt, since a fact came after its end or the outcome of an operation is not known. `anomaly`: a change of
   * owner that nobody reported, a change after its end, an operation that no callback confirmed or that was not done, or a time that
   * cannot be true.
   */
  readonly flags: readonly RoomFlag[]
}

/** Changes that looks at the vendor found, and no callback has reported. Times are RFC 3339; null: none. */
export interface UnreportedChangeSummary {
  readonly changes: number
  /** The changes among them that gave a room another owner, and that no command explains. */
  readonly unexplainedOwners: number
  /** When the last one was found, however long ago. */
  readonly foundAt: string | null
  /** When the last callback that reports a change came. */
  readonly callbackAt: string | null
}

/** @schemaName FoundRoom */
export interface RoomSearchResult extends Pick<RoomView, 'roomId' | 'owner' | 'status'> {
  readonly roomName: string | null
}

/**
 * An account that owns a room, or owned one.
 * @schemaName FoundAccount
 */
export interface AccountSearchResult {
  readonly account: string
  /** Rooms that it owns now. */
  readonly activeRooms: number
}

export interface SearchResults {
  readonly rooms: readonly RoomSearchResult[]
  readonly accounts: readonly AccountSearchResult[]
}

/** A change that no callback has reported. */
export interface UnreportedChange {
  readonly roomId: string
  /** The event that says what the look found. */
  readonly eventId: string
  readonly foundAt: string
}
