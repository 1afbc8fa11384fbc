import { emptiedEventType, type livesEmptiedEventType } from './emptied-lives.js'
import { currentSchemaVersion, type RoomEvent, type RoomInfo, type Statistics } from './events.js'
import {
  arrayOf,
  findInvalidField,
  isBoolean,
  isNumber,
  isObject,
  isString,
  isText,
  isTime,
  objectWith,
  oneOf,
  optional,
  optionalBoolean,
  optionalNumber,
  optionalString,
  optionalText,
  type Check,
  type FieldChecks,
  type Fields,
} from './field-checks.js'
import type { OnAirReport } from './on-air/events.js'
import type { reviewEventType } from './reviews.js'
import type { StoredEvent } from './room-stream.js'

const infoFields: Record<keyof RoomInfo, Check> = {
  roomName: optionalText,
  maxMemberCount: optionalNumber,
  isMessageDisabled: optionalBoolean,
  coverUrl: optionalText,
  category: optional(arrayOf(isNumber)),
  activityStatus: optionalNumber,
  isPublicVisible: optionalBoolean,
  takeSeatMode: optionalString,
  notice: optionalText,
  roomType: optionalString,
  seatTemplate: optionalString,
  isSeatEnabled: optionalBoolean,
  maxSeatCount: optionalNumber,
  customInfo: optionalText,
  backgroundUrl: optionalText,
  isUnlimitedRoomEnabled: optionalBoolean,
}
const statisticsFields: Record<keyof Statistics, Check> = {
  totalViewers: optionalNumber,
  totalGiftsSent: optionalNumber,
  totalGiftCoins: optionalNumber,
  totalUniqueGiftSenders: optionalNumber,
  totalLikesReceived: optionalNumber,
}
const info = objectWith(infoFields)
const statistics = optional(objectWith(statisticsFields))
const vendor = objectWith({ requestId: optionalString, errorCode: optionalNumber, errorInfo: optionalText })
const requestedBy = objectWith({ kind: isString, id: isString, onBehalfOf: optionalString })
const request = {
  operationId: isString,
  roomId: isString,
  parameters: objectWith({ ...infoFields, owner: optionalString, newOwner: optionalString }),
  reason: optionalText,
  requestedBy,
}

const dataFields: Record<RoomEvent['type'] | typeof reviewEventType | typeof livesEmptiedEventType, Readonly<Record<string, Check>>> = {
  RoomCreated: { roomId: isString, owner: optionalString, info },
  RoomUpdated: { roomId: isString, info },
  OwnerChanged: { roomId: isString, from: optionalString, to: isString },
  RoomDestroyed: {
    roomId: isString,
    cause: isText,
    statistics,
    lastInfo: optional(objectWith({ ...infoFields, owner: optionalString })),
  },
  RoomMetadataSet: { roomId: isString, entries: (value) => isObject(value) && Object.values(value).every(isText) },
  RoomMetadataDeleted: { roomId: isString, keys: arrayOf(isString) },
  RoomAdminsChanged: { roomId: isString, change: oneOf('add', 'delete'), admins: arrayOf(isString) },
  RoomObserved: { roomId: isString, exists: isBoolean, owner: optionalString, info: optional(info) },
  RoomCreationRequested: request,
  RoomUpdateRequested: request,
  OwnerChangeRequested: request,
  RoomDestructionRequested: request,
  RequestAccepted: { operationId: isString, vendor, statistics },
  RequestRejected: { operationId: isString, vendor, cause: optionalString },
  RequestUnresolved: { operationId: isString, cause: isString, vendor: optional(vendor) },
  SubjectErased: { erasureId: isString },
  LivesEmptied: { erasureId: isString },
  AnomalyReviewed: { eventId: isString, kinds: arrayOf(isString), note: isText, requestedBy },
}
const onAirDataFields: Record<OnAirReport['type'], Readonly<Record<string, Check>>> = {
  SeatsChanged: { roomId: isString, seats: arrayOf(objectWith({ index: isNumber, account: isText })) },
  PresenceChanged: { roomId: isString, accounts: arrayOf(isString), online: isBoolean, cause: isText },
}

type ChecksByType = ReadonlyMap<string, FieldChecks>

const toChecksByType = (fieldsByType: Readonly<Record<string, Readonly<Record<string, Check>>>>): ChecksByType =>
  new Map(Object.entries(fieldsByType).map(([type, fields]) => [type, Object.entries(fields)]))
const roomDataChecks = toChecksByType(dataFields)
const onAirDataChecks = toChecksByType(onAirDataFields)

const metadataChecks: FieldChecks = Object.entries({
  schema: (value: unknown) => Number.isInteger(value) && (value as number) >= 1,
  occurredAt: isTime,
  recordedAt: isTime,
  source: isString,
  timeSource: isString,
  actor: objectWith({ kind: isString, id: isString }),
  occurredAfter: optional(isTime),
  claimedAt: optionalString,
  operationId: optionalString,
  callback: optional(objectWith({ command: isString, body: isString, receivedAt: optional(isTime) })),
})

/** The checks for the metadata fields that remain after the retention policy has deleted an event's content. */
const emptiedMetadataChecks: FieldChecks = Object.entries({
  recordedAt: isTime,
  erasure: objectWith({ id: isString, commitment: isString }),
})

/**
 * Checks that an event has the metadata fields that all releases write to audited streams.
 * @returns A description of the problem, or undefined if the metadata is valid. The description never includes event content.
 */
export const findMetadataDefect = ({ type, metadata }: Pick<StoredEvent, 'type' | 'metadata'>): string | undefined => {
  const field = findInvalidField(metadata as Fields, type === emptiedEventType ? emptiedMetadataChecks : metadataChecks)
  return field === undefined ? undefined : `metadata.${field} is missing or invalid`
}

/**
 * Checks whether an event in a room's stream could have been written by the ledger. Events that fail this check are ignored, so it must
 * accept everything that any release has written.
 * @returns A description of the problem, or undefined if the event is valid. The description never includes event content.
 */
export const findRoomEventDefect = (roomId: string, event: StoredEvent): string | undefined => findDefect(roomId, event, roomDataChecks)

/** Works like `findRoomEventDefect`, for a room's on-air stream. */
export const findOnAirEventDefect = (roomId: string, event: StoredEvent): string | undefined => findDefect(roomId, event, onAirDataChecks)

const findDefect = (roomId: string, event: StoredEvent, dataChecksByType: ChecksByType): string | undefined => {
  const metadataDefect = findMetadataDefect(event)
  const { schema, erasure } = event.metadata as Fields
  // Do not validate the data of an event from a newer release, because its shape is unknown. `toRoomEvent` throws an error for such an
  // event, which is safer than silently ignoring it.
  if (metadataDefect !== undefined || Number(schema) > currentSchemaVersion || event.type === emptiedEventType) {
    return metadataDefect
  }
  const checks = dataChecksByType.get(event.type)
  if (!checks) {
    return 'the event type is unknown'
  }
  const data = event.data as Fields
  const field = findInvalidField(data, checks)
  if (field !== undefined) {
    return `data.${field} is missing or invalid`
  }
  const { roomId: roomIdInData = roomId } = data
  // A room ID can contain an erased account ID. The stream name and the event data are rewritten separately, so their room IDs may differ.
  const isRenamed = erasure !== undefined && [roomId, String(roomIdInData)].some((id) => id.includes('erased:'))
  const isOfAnotherRoom = roomIdInData !== roomId && !isRenamed
  return isOfAnotherRoom ? 'data.roomId names another room' : undefined
}
