import type { AnomalyReader } from './anomalies.js'
import type { BroadcastSum } from './broadcast-sums.js'
import type { BroadcastReader } from './broadcasts.js'
import type { Listed, PageRequest } from './paging.js'
import type { PartRequest, RoomPart } from './room-cuts.js'
import type { Folded } from '#store'
import type { ReadsFile } from '#index/derived'
import type { Operation, OperationStatus, Ownership, RoomFlag, RoomState, RoomView, Standpoint } from '#room'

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

/** A part of a list of room ids, in their order. */
export interface IdsRequest {
  readonly limit: number
  /** The last room of the page before; it need not be there any more. */
  readonly after?: string | undefined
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
export interface Unreported {
  readonly changes: number
  /** The changes among them that gave a room another owner, and that no command explains. */
  readonly unexplainedOwners: number
  /** When the last one was found, however long ago. */
  readonly foundAt: string | null
  /** When the last callback that reports a change came. */
  readonly callbackAt: string | null
}

export interface FoundRoom extends Pick<RoomView, 'roomId' | 'owner' | 'status'> {
  readonly roomName: string | null
}

/** An account that owns a room, or owned one. */
export interface FoundAccount {
  readonly account: string
  /** Rooms that it owns now. */
  readonly activeRooms: number
}

export interface Found {
  readonly rooms: readonly FoundRoom[]
  readonly accounts: readonly FoundAccount[]
}

/** A change that no callback has reported. */
export interface UnreportedChange {
  readonly roomId: string
  /** The event that says what the look found. */
  readonly eventId: string
  readonly foundAt: string
}

/** The queries of the index. */
export interface Reader extends AnomalyReader, BroadcastReader {
  /** Rooms that facts are known of. */
  listRooms(query: RoomFilter & PageRequest): Listed<IndexedRoom>
  /** A long room without its past, as it was at a revision: the events after it make it the room of today. */
  storedRoom(roomId: string, onDamaged?: () => void): Folded<RoomState> | undefined
  /** The shortest part of a room that holds what is asked for. */
  roomPart(roomId: string, request: PartRequest): RoomPart
  /** Revision of the newest fact that the index has of a room; -1: none. */
  newestFactOf(roomId: string): number
  /** Lives of a room of which an owner, or the end, is only known within bounds, in their order. */
  doubtfulLives(roomId: string): readonly number[]
  /** Whatever is recorded of a room from now on, `recordedSince` finds it with this time; undefined while there is no room. */
  recordedUntil(): string | undefined
  findOperation(operationId: string): { readonly roomId: string } | undefined
  /** Newest first. */
  listOperations(query: OperationFilter & PageRequest): Listed<Operation>
  /** Rooms and accounts by a part of what somebody remembers. @param limit of each */
  search(text: string, limit: number): Found
  /** Neither confirmed nor rejected, oldest first. @param query.after the last operation of the page before */
  openOperations(query: {
    readonly limit: number
    readonly after?: Pick<Operation, 'requestedAt' | 'operationId'> | undefined
  }): readonly Operation[]
  /** Rooms with a fact after their end that no look at the vendor has explained yet. */
  roomsToAskAbout(query: IdsRequest): readonly string[]
  /** Rooms that a fact is known of, or that a command was about. */
  roomIds(query: IdsRequest): readonly string[]
  /** @param since RFC 3339 UTC with milliseconds: those that were found later are counted */
  unreported(since: string): Unreported
  /** The newest of them. */
  listUnreported(since: string, limit: number): readonly UnreportedChange[]
  /** Rooms that the ledger holds to be there. */
  activeRooms(query: IdsRequest): readonly string[]
  /** How many of these rooms it holds to be there. */
  countActive(roomIds: readonly string[]): number
  /** A random one of them; undefined when there is none. */
  anyActiveRoom(): string | undefined
  /** By `since`, newest first; those whose beginning was not seen come last. */
  ownerships(account: string, page: PageRequest): Listed<Ownership>
  /**
   * Rooms of which an account may have been the owner, seen from another time, by id: those of which it was, and some more.
   * @param query.from the first id that may be among them
   */
  roomsNaming(account: string, query: Standpoint & { readonly from: string; readonly limit: number }): readonly string[]
}

/** The search index over rooms, operations and ownerships: follows the log, can be rebuilt from it, is never the truth. */
export type Directory = Omit<Reader, 'loadBroadcasts' | 'sumBroadcasts'> &
  Omit<ReadsFile<unknown>, 'ask'> & {
    /** Brings the figures of all broadcasts into memory, bit by bit: otherwise the first list or sum does it at once, and all else waits. */
    loadBroadcasts(): Promise<void>
    /** Has all rows of a room computed again from its events, in the background. */
    repairRoom(roomId: string): void
    sumBroadcasts(...query: Parameters<Reader['sumBroadcasts']>): Promise<readonly BroadcastSum[]>
  }
