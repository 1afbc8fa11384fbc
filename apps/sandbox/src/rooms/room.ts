import type { VendorRoomInfo } from '#live-engine/wire'

type NotSettable = 'RoomId' | 'RoomType' | 'Owner_Account' | 'CreateTime' | 'ViewCount'
/** A room's attributes, with the vendor's field names and units. */
export type SandboxRoomInfo = Required<Omit<VendorRoomInfo, NotSettable>> & { readonly IsCloudRecordEnabled?: boolean }

/** The state of a simulated room. It is plain JSON, so it can be saved to a file. Times are Unix milliseconds. */
export interface SandboxRoom {
  readonly roomId: string
  readonly life: number
  readonly createdAt: number
  owner: string
  info: SandboxRoomInfo
  admins: string[]
  metadata: { Key: string; Value: string }[]
  /** The users in the room. `online` is false while a user's heartbeat is lost. */
  members: { readonly account: string; online: boolean }[]
  bots: string[]
  /** The occupied seats, ordered by index. */
  seats: { readonly index: number; readonly account: string }[]
  /** How many times users have entered the room, including repeat visits (`ViewCount`, `TotalViewers`). */
  entries: number
  /** Absent until the first gift. */
  gifts?: { readonly count: number; readonly coins: number; readonly senders: readonly string[] }
  /** The EventTime of the room's latest event. */
  lastEventAt: number
  /**
   * When the room became empty. This field and the next two are the start times of the auto-destroy timers. Each is null while its timer is
   * not running.
   */
  emptySince: number | null
  ownerLeftAt: number | null
  ownerLostAt: number | null
  destroyed: { at: number; cause: string; operator: string } | null
}

/** Returns a room's totals, as `destroy_room` and its callback report them. The sandbox does not simulate likes. */
export function getRoomStatistics(room: SandboxRoom) {
  const { count = 0, coins = 0, senders = [] } = room.gifts ?? {}
  return {
    TotalViewers: room.entries,
    TotalGiftsSent: count,
    TotalGiftCoins: coins,
    TotalUniqueGiftSenders: senders.length,
    TotalLikesReceived: 0,
  }
}

/**
 * Selects the room fields for a response or callback.
 * @param fields The vendor's field names, separated by whitespace, in the order of the vendor's documentation.
 */
export function toVendorRoomInfo(room: SandboxRoom, fields: string): VendorRoomInfo {
  const { roomId, info, owner, createdAt, entries } = room
  const allFields = {
    ...info,
    RoomId: roomId,
    RoomType: 'Live',
    Owner_Account: owner,
    CreateTime: Math.floor(createdAt / 1000),
    ViewCount: entries,
  }
  return Object.fromEntries(fields.split(/\s+/).map((field) => [field, allFields[field as keyof VendorRoomInfo]]))
}

const toIsoTime = (at: number) => new Date(at).toISOString()

/** Converts a vendor field name to the ledger's: `CoverURL` becomes `coverUrl`. */
export const toLedgerFieldName = (name: string): string => name[0]!.toLowerCase() + name.slice(1).replace('URL', 'Url')

/** Returns a room's full state with the ledger's field names, so that callers can compare it with the room in the ledger. */
export function describeSandboxRoom(room: SandboxRoom) {
  const { roomId, life, owner, admins, info, metadata, members, bots, seats, entries, destroyed } = room
  return {
    roomId,
    life,
    status: destroyed ? 'destroyed' : 'active',
    owner,
    admins,
    info: Object.fromEntries(Object.entries(info).map(([name, value]) => [toLedgerFieldName(name), value])),
    metadata: Object.fromEntries(metadata.map(({ Key, Value }) => [Key, Value])),
    members,
    bots,
    seats,
    viewCount: entries,
    statistics: getRoomStatistics(room),
    createdAt: toIsoTime(room.createdAt),
    updatedAt: toIsoTime(room.lastEventAt),
    destroyedAt: destroyed && toIsoTime(destroyed.at),
    destroyCause: destroyed && destroyed.cause,
    destroyedBy: destroyed && destroyed.operator,
  }
}
