import { callbackCommands } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { creatableFields, readRoomInfoFields, readRoomId } from '../rooms/info-rules.js'
import { toVendorRoomInfo, type SandboxActor, type SandboxRoom, type SandboxRoomInfo } from '../rooms/room.js'
import { readAccount, sendCallback, type CommandHandler, type SandboxContext } from '../rooms/context.js'
import { isJsonObject } from '../read-json.js'

const shownByCreate = `RoomId RoomName RoomType Owner_Account MaxMemberCount IsMessageDisabled CustomInfo IsSeatEnabled TakeSeatMode
  MaxSeatCount CreateTime IsPublicVisible CoverURL Category`

/** `create_room` (tc 1071/76885). */
export const createRoom: CommandHandler = (world, actor, { RoomInfo: given }) => {
  if (!isJsonObject(given)) {
    throw invalidParameterError('RoomInfo is missing')
  }
  const roomId = readRoomId(given['RoomId'])
  if (typeof given['RoomType'] !== 'string') {
    throw invalidParameterError('RoomType is missing')
  }
  if (given['RoomType'] !== 'Live') {
    throw new VendorApiError(100015, 'RoomType must be Live')
  }
  if (given['SeatTemplate'] === undefined || given['SeatTemplate'] === '') {
    throw invalidParameterError('SeatTemplate is missing')
  }
  const info = readRoomInfoFields(given, creatableFields)
  const owner = readAccount(world, given['Owner_Account'] === undefined ? actor.account : given['Owner_Account'], 'Owner_Account')
  assertIdFree(world, actor, roomId, owner)
  const at = world.rooms.nextEventTime(roomId)
  const room: SandboxRoom = {
    roomId,
    life: world.rooms.nextLife(roomId),
    createdAt: at,
    owner,
    info: { ...defaults(roomId, info.SeatTemplate ?? ''), ...info },
    admins: [],
    metadata: [],
    members: [],
    bots: [],
    entries: 0,
    lastEventAt: at,
    emptySince: null,
    ownerLeftAt: null,
    ownerLostAt: null,
    destroyed: null,
  }
  world.rooms.add(room)
  // EventTime stands at top level, as the table has it; the vendor's samples also show it left out or inside RoomInfo.
  sendCallback(world, actor, room, callbackCommands.created, { RoomInfo: toVendorRoomInfo(room, shownByCreate) }, at)
}

/**
 * The id's guard (100012) stands before all else: two creates within a second are too frequent whatever stands at the id.
 * The documents do not say if 100010 means the caller or the requested owner: either will do here.
 */
function assertIdFree(world: SandboxContext, actor: SandboxActor, roomId: string, owner: string): void {
  const last = world.rooms.lastCreatedAt(roomId)
  if (last !== undefined && world.now() - last < world.settings.createIntervalMs) {
    throw new VendorApiError(100012, 'room is created too frequently')
  }
  const room = world.rooms.get(roomId)
  if (!room) {
    return
  }
  if (room.owner === owner || room.owner === actor.account) {
    throw new VendorApiError(100010, 'room id has been used and the operator is its owner')
  }
  throw new VendorApiError(100003, 'room id already exists')
}

/** Defaults of the create page where it names one; 300 members is the figure of the vendor's sample. */
const defaults = (roomId: string, seatTemplate: string): SandboxRoomInfo => ({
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
  // The template's name says its number of seats (VideoDynamicGrid9Seats); the audio ones take a figure and have none by name.
  MaxSeatCount: Number(/(\d+)Seats?$/.exec(seatTemplate)?.[1] ?? 10),
  IsUnlimitedRoomEnabled: false,
})
