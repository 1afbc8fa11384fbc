import { callbackCommands } from '#live-engine/wire'
import type { SandboxActor } from '../actor.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { roomCreationFields, readRoomInfoFields, readRoomId } from '../rooms/info-rules.js'
import { toVendorRoomInfo, type SandboxRoom, type SandboxRoomInfo } from '../rooms/room.js'
import { readAccount, sendCallback, type CommandHandler, type SandboxContext } from '../rooms/context.js'
import { isJsonObject } from '../read-json.js'

const createCallbackFields = `RoomId RoomName RoomType Owner_Account MaxMemberCount IsMessageDisabled CustomInfo IsSeatEnabled TakeSeatMode
  MaxSeatCount CreateTime IsPublicVisible CoverURL Category`

/** `create_room`: creates a room and sends the creation callback (see https://www.tencentcloud.com/document/product/1071/76885). */
export const createRoom: CommandHandler = (context, actor, { RoomInfo: roomInfo }) => {
  if (!isJsonObject(roomInfo)) {
    throw invalidParameterError('RoomInfo is missing')
  }
  const roomId = readRoomId(roomInfo['RoomId'])
  if (typeof roomInfo['RoomType'] !== 'string') {
    throw invalidParameterError('RoomType is missing')
  }
  if (roomInfo['RoomType'] !== 'Live') {
    throw new VendorApiError(100015, 'RoomType must be Live')
  }
  if (roomInfo['SeatTemplate'] === undefined || roomInfo['SeatTemplate'] === '') {
    throw invalidParameterError('SeatTemplate is missing')
  }
  const info = readRoomInfoFields(roomInfo, roomCreationFields)
  const owner = readAccount(context, roomInfo['Owner_Account'] === undefined ? actor.account : roomInfo['Owner_Account'], 'Owner_Account')
  assertRoomIdAvailable(context, actor, roomId, owner)
  const at = context.rooms.nextEventTime(roomId)
  const room: SandboxRoom = {
    roomId,
    life: context.rooms.nextLife(roomId),
    createdAt: at,
    owner,
    info: { ...getDefaultInfo(roomId, info.SeatTemplate ?? ''), ...info },
    admins: [],
    metadata: [],
    members: [],
    bots: [],
    seats: [],
    entries: 0,
    lastEventAt: at,
    emptySince: null,
    ownerLeftAt: null,
    ownerLostAt: null,
    destroyed: null,
  }
  context.rooms.add(room)
  // EventTime is at the top level, as in the vendor's reference table. Some vendor samples omit it or put it inside RoomInfo.
  sendCallback(context, actor, room, callbackCommands.created, { RoomInfo: toVendorRoomInfo(room, createCallbackFields) }, at)
}

/**
 * Throws if a room cannot be created with this ID. The per-room rate limit (error 100012) is checked first, so creating a room twice
 * within one second fails even if the ID is free. Error 100010 means "you already own this room". The vendor does not say whether "you" is
 * the caller or the requested owner, so the sandbox returns that error in both cases.
 */
function assertRoomIdAvailable(context: SandboxContext, actor: SandboxActor, roomId: string, owner: string): void {
  const lastCreatedAt = context.rooms.lastCreatedAt(roomId)
  if (lastCreatedAt !== undefined && context.now() - lastCreatedAt < context.settings.createIntervalMs) {
    throw new VendorApiError(100012, 'room is created too frequently')
  }
  const room = context.rooms.get(roomId)
  if (!room) {
    return
  }
  if (room.owner === owner || room.owner === actor.account) {
    throw new VendorApiError(100010, 'room id has been used and the operator is its owner')
  }
  throw new VendorApiError(100003, 'room id already exists')
}

/** Returns the defaults that the vendor documents for `create_room`. The member limit of 300 comes from the vendor's sample. */
const getDefaultInfo = (roomId: string, seatTemplate: string): SandboxRoomInfo => ({
  RoomName: roomId,
  MaxMemberCount: 300,
  IsMessageDisabled: false,
  CoverURL: '',
  Category: [],
  ActivityStatus: 0,
  IsPublicVisible: true,
  TakeSeatMode: 'FreeToTake',
  Notice: '',
  CustomInfo: '',
  BackgroundURL: '',
  SeatTemplate: seatTemplate,
  IsSeatEnabled: true,
  // Video templates have the seat count in their name (VideoDynamicGrid9Seats). For audio templates, the count is a separate parameter.
  MaxSeatCount: Number(/(\d+)Seats?$/.exec(seatTemplate)?.[1] ?? 10),
  IsUnlimitedRoomEnabled: false,
})
