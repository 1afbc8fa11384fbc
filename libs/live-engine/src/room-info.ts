import type { RoomInfo, Statistics } from '#room'
import type { FieldReader } from './translate/field-reader.js'
import { readCreateTime, toRfc3339 } from './translate/time.js'
import type { VendorNewRoomInfo, VendorRoomInfo, VendorStatistic } from './wire/requests.js'

type Kind = 'text' | 'flag' | 'integer' | 'integers'

/** Our names of a room's attributes, the vendor's, and what they hold. */
const infoFields = {
  roomName: ['RoomName', 'text'],
  maxMemberCount: ['MaxMemberCount', 'integer'],
  isMessageDisabled: ['IsMessageDisabled', 'flag'],
  coverUrl: ['CoverURL', 'text'],
  category: ['Category', 'integers'],
  activityStatus: ['ActivityStatus', 'integer'],
  isPublicVisible: ['IsPublicVisible', 'flag'],
  takeSeatMode: ['TakeSeatMode', 'text'],
  notice: ['Notice', 'text'],
  roomType: ['RoomType', 'text'],
  seatTemplate: ['SeatTemplate', 'text'],
  isSeatEnabled: ['IsSeatEnabled', 'flag'],
  maxSeatCount: ['MaxSeatCount', 'integer'],
  customInfo: ['CustomInfo', 'text'],
  backgroundUrl: ['BackgroundURL', 'text'],
  isUnlimitedRoomEnabled: ['IsUnlimitedRoomEnabled', 'flag'],
} as const satisfies Record<keyof RoomInfo, readonly [keyof VendorRoomInfo, Kind]>
const infoEntries = Object.entries(infoFields)

const statisticFields = {
  totalViewers: 'TotalViewers',
  totalGiftsSent: 'TotalGiftsSent',
  totalGiftCoins: 'TotalGiftCoins',
  totalUniqueGiftSenders: 'TotalUniqueGiftSenders',
  totalLikesReceived: 'TotalLikesReceived',
} as const satisfies Record<keyof Statistics, keyof VendorStatistic>

/** Attributes that a command may set: those of the update page (tc 1071/76886). */
const settable = [
  'roomName',
  'maxMemberCount',
  'isMessageDisabled',
  'coverUrl',
  'category',
  'activityStatus',
  'isPublicVisible',
  'takeSeatMode',
  'notice',
] as const satisfies readonly (keyof RoomInfo)[]

export type SettableInfo = Pick<RoomInfo, (typeof settable)[number]>

/** The attributes that a create may set. */
export interface NewRoomInfo extends Omit<SettableInfo, 'notice'> {
  /** For the `AudioSalon` and `Karaoke` templates. A video template may override it. */
  readonly maxSeatCount?: number
  /** Defaults to true, which makes the room eligible for the vendor's automatic recording. */
  readonly isUnlimitedRoomEnabled?: boolean
  /** Takes effect only with `isUnlimitedRoomEnabled`. If omitted, the recording setting in the vendor's console applies. */
  readonly isCloudRecordEnabled?: boolean
}

/** The attributes that an answer or callback names; the others are absent. */
export const readRoomInfo = (reader: FieldReader): RoomInfo =>
  omitUndefined(infoEntries.map(([name, [vendorName, kind]]) => [name, reader[kind](vendorName)]))

/** Undefined when no total was said. */
export const readStatistics = (reader: FieldReader): Statistics | undefined => {
  const statistics: Statistics = omitUndefined(
    Object.entries(statisticFields).map(([name, vendorName]) => [name, reader.integer(vendorName)]),
  )
  return Object.keys(statistics).length > 0 ? statistics : undefined
}

export interface VendorRoom {
  readonly roomId: string
  readonly owner?: string
  readonly info: RoomInfo
  /** RFC 3339, known to the second. */
  readonly createdAt?: string
  readonly viewCount?: number
}

/**
 * Reads a room in an answer with the reader of callbacks. A field that it cannot read, such as one edition's `TakeSeatMode: 1` (trtc-zh
 * 63420), is absent.
 */
export const readVendorRoom = (reader: FieldReader, asked?: string): VendorRoom | undefined => {
  const roomId = reader.account('RoomId') ?? asked
  const created = readCreateTime(reader)
  if (roomId === undefined) {
    return undefined
  }
  const more = { owner: reader.account('Owner_Account'), createdAt: created && toRfc3339(created), viewCount: reader.integer('ViewCount') }
  return { roomId, info: readRoomInfo(reader), ...omitUndefined(Object.entries(more)) }
}

/** The attributes under the vendor's names; nothing that its pages do not list. */
export const toVendorInfo = (info: SettableInfo): VendorRoomInfo => omitUndefined(settable.map((name) => [infoFields[name][0], info[name]]))

/** The attributes of a create under the vendor's names. */
export const toVendorNewRoomInfo = (info: NewRoomInfo): VendorNewRoomInfo => {
  const { Notice: _notice, ...sharedFields } = toVendorInfo(info)
  const createOptions = omitUndefined([
    ['MaxSeatCount', info.maxSeatCount],
    // The REST API defaults to false, but the vendor's own clients send true, and our rooms should behave like theirs.
    ['IsUnlimitedRoomEnabled', info.isUnlimitedRoomEnabled ?? true],
    ['IsCloudRecordEnabled', info.isCloudRecordEnabled],
  ])
  return { ...sharedFields, ...createOptions }
}

/** Leaves out undefined values. */
export const omitUndefined = (entries: readonly (readonly [string, unknown])[]): object => {
  const fields: Record<string, unknown> = {}
  for (const [name, value] of entries) {
    if (value !== undefined) {
      fields[name] = value
    }
  }
  return fields
}
