import type { VendorRoomInfo } from '#live-engine/wire'

type NotSettable = 'RoomId' | 'RoomType' | 'Owner_Account' | 'CreateTime' | 'ViewCount'
/**
 * The attributes of a room, in the wire's own names and units.
 * @schemaName RoomInfo
 */
export type SandboxRoomInfo = Required<Omit<VendorRoomInfo, NotSettable>> & { readonly IsCloudRecordEnabled?: boolean }

/**
 * The account that does something, and its client. `platform` is the callback's OptPlatform.
 * @schemaName Actor
 */
export interface SandboxActor {
  readonly account: string
  readonly platform: string
  readonly clientIp: string
  /** Settles when the caller has its answer: no callback leaves before it. */
  readonly responseSent: Promise<void>
}

/**
 * One life of a room id. Moments are Unix milliseconds. Plain JSON, so that it can be kept in a file.
 * @schemaName Room
 */
export interface SandboxRoom {
  readonly roomId: string
  readonly life: number
  readonly createdAt: number
  owner: string
  info: SandboxRoomInfo
  admins: string[]
  metadata: { Key: string; Value: string }[]
  /** `online` is false from the moment the vendor notices a lost heartbeat until it is back. */
  members: { readonly account: string; online: boolean }[]
  bots: string[]
  /** Entries, those of the same person counted again (`ViewCount`, `TotalViewers`). */
  entries: number
  /** EventTime of the newest event. */
  lastEventAt: number
  /** Since when the three waits of live-engine §6 run; null while they do not. */
  emptySince: number | null
  ownerLeftAt: number | null
  ownerLostAt: number | null
  destroyed: { at: number; cause: string; operator: string } | null
}

/** A room's totals, as `destroy_room` and its callback report them. The sandbox has neither gifts nor likes. */
export function getRoomStatistics(room: SandboxRoom) {
  return { TotalViewers: room.entries, TotalGiftsSent: 0, TotalGiftCoins: 0, TotalUniqueGiftSenders: 0, TotalLikesReceived: 0 }
}

/** The part of a room that an answer or a callback shows. @param fields their names on the wire, in the order of the vendor's page */
export function toVendorRoomInfo(room: SandboxRoom, fields: string): VendorRoomInfo {
  const { roomId, info, owner, createdAt, entries } = room
  const all = {
    ...info,
    RoomId: roomId,
    RoomType: 'Live',
    Owner_Account: owner,
    CreateTime: Math.floor(createdAt / 1000),
    ViewCount: entries,
  }
  return Object.fromEntries(fields.split(/\s+/).map((field) => [field, all[field as keyof VendorRoomInfo]]))
}

const time = (at: number) => new Date(at).toISOString()

/** Our spelling of an attribute's name on the wire. */
export const toLedgerFieldName = (name: string): string => name[0]!.toLowerCase() + name.slice(1).replace('URL', 'Url')

/** Everything the sandbox knows of a room, in the spelling of our own API, so that it can be laid beside the ledger's answer. */
export function describeSandboxRoom(room: SandboxRoom) {
  const { roomId, life, owner, admins, info, metadata, members, bots, entries, destroyed } = room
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
    viewCount: entries,
    statistics: getRoomStatistics(room),
    createdAt: time(room.createdAt),
    updatedAt: time(room.lastEventAt),
    destroyedAt: destroyed && time(destroyed.at),
    destroyCause: destroyed && destroyed.cause,
    destroyedBy: destroyed && destroyed.operator,
  }
}
