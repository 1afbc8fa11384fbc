import type { RoomInfo, Statistics, UpdateOnlyField } from '#room'
import type { FieldReader } from './translate/field-reader.js'
import { readCreateTime, toRfc3339 } from './translate/time.js'
import type { VendorNewRoomInfo, VendorRoomInfo, VendorStatistic } from './wire/requests.js'

type FieldType = 'text' | 'flag' | 'integer' | 'integers'

/** Maps each room attribute to the vendor's field name and its type. */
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
} as const satisfies Record<keyof RoomInfo, readonly [keyof VendorRoomInfo, FieldType]>
const infoEntries = Object.entries(infoFields)

export const toVendorFieldName = (name: keyof RoomInfo): string => infoFields[name][0]

const statisticFields = {
  totalViewers: 'TotalViewers',
  totalGiftsSent: 'TotalGiftsSent',
  totalGiftCoins: 'TotalGiftCoins',
  totalUniqueGiftSenders: 'TotalUniqueGiftSenders',
  totalLikesReceived: 'TotalLikesReceived',
} as const satisfies Record<keyof Statistics, keyof VendorStatistic>

/** The attributes that `update_room_info` can set (see https://www.tencentcloud.com/document/product/1071/76886). */
const settableFields = [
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

export type UpdatableRoomInfo = Pick<RoomInfo, (typeof settableFields)[number]>

/** The attributes that can be set when a room is created. */
export interface NewRoomInfo extends Omit<UpdatableRoomInfo, UpdateOnlyField> {
  /** The number of seats for the `AudioSalon` and `Karaoke` seat templates. A video template may use its own seat count instead. */
  readonly maxSeatCount?: number
  /**
   * If true, the room is eligible for the vendor's automatic recording and paid mixing. Default: true, except for a voice template without
   * `isCloudRecordEnabled: true`.
   */
  readonly isUnlimitedRoomEnabled?: boolean
  /** Whether the vendor records the room. It requires `isUnlimitedRoomEnabled`. If omitted, the setting in the vendor's console applies. */
  readonly isCloudRecordEnabled?: boolean
}

/** Reads the room attributes in a response or callback. Attributes that were not sent are omitted. */
export const readRoomInfo = (reader: FieldReader): RoomInfo =>
  omitUndefined(infoEntries.map(([name, [vendorName, kind]]) => [name, reader[kind](vendorName)]))

/** Reads a broadcast's statistics, such as viewer and gift counts. Returns undefined if the vendor sent none. */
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
  /** An RFC 3339 timestamp with one-second precision. */
  readonly createdAt?: string
  readonly viewCount?: number
}

/**
 * Reads a room from a REST response, with the same rules as for callbacks. Unreadable fields are omitted, such as the numeric
 * `TakeSeatMode` that one version of the documentation shows (see https://trtc.io/zh/document/63420).
 * @param requestedRoomId The room ID to use if the response has none.
 */
export const readVendorRoom = (reader: FieldReader, requestedRoomId?: string): VendorRoom | undefined => {
  const roomId = reader.account('RoomId') ?? requestedRoomId
  const createdAtMs = readCreateTime(reader)
  if (roomId === undefined) {
    return undefined
  }
  const optionalFields = {
    owner: reader.account('Owner_Account'),
    createdAt: createdAtMs && toRfc3339(createdAtMs),
    viewCount: reader.integer('ViewCount'),
  }
  return { roomId, info: readRoomInfo(reader), ...omitUndefined(Object.entries(optionalFields)) }
}

/** Converts attributes to the vendor's field names, and drops any that the vendor does not document as settable. */
export const toVendorRoomUpdate = (info: UpdatableRoomInfo): VendorRoomInfo =>
  omitUndefined(settableFields.map((name) => [infoFields[name][0], info[name]]))

/** This library imports only types from `#room`, so the compiler keeps these names equal to `updateOnlyFields`. */
const clearedOnCreate: object = { notice: undefined } satisfies Record<UpdateOnlyField, undefined>

const voiceTemplates: readonly string[] = ['AudioSalon', 'Karaoke']

/** Without mixing, the vendor would not record a voice room although the request says so. */
export const isUnlimitedByDefault = (info: NewRoomInfo, seatTemplate: string): boolean =>
  !voiceTemplates.includes(seatTemplate) || info.isCloudRecordEnabled === true

/** Converts the attributes of a new room to the vendor's field names. */
export const toVendorNewRoomInfo = (info: NewRoomInfo, seatTemplate: string): VendorNewRoomInfo => {
  const sharedFields = toVendorRoomUpdate({ ...info, ...clearedOnCreate })
  const createOptions = omitUndefined([
    ['MaxSeatCount', info.maxSeatCount],
    // The REST API defaults to false, but the vendor's own clients send true for video, and our rooms should behave like theirs.
    ['IsUnlimitedRoomEnabled', info.isUnlimitedRoomEnabled ?? isUnlimitedByDefault(info, seatTemplate)],
    ['IsCloudRecordEnabled', info.isCloudRecordEnabled],
  ])
  return { ...sharedFields, ...createOptions }
}

/** Builds an object from the entries whose value is not undefined. */
export const omitUndefined = (entries: readonly (readonly [string, unknown])[]): object => {
  const fields: Record<string, unknown> = {}
  for (const [name, value] of entries) {
    if (value !== undefined) {
      fields[name] = value
    }
  }
  return fields
}
