import { isDeepStrictEqual } from 'node:util'
import { callbackCommands } from '#live-engine/wire'
import type { SandboxActor } from '../actor.js'
import { invalidParameterError } from '../vendor-api-error.js'
import { readRoomInfoFields, updatableFields } from '../rooms/info-rules.js'
import { toVendorRoomInfo, getRoomStatistics, type SandboxRoom } from '../rooms/room.js'
import { withRoom, assertOwnerOrAppAdmin, readAccount, sendCallback, type CommandHandler, type SandboxContext } from '../rooms/context.js'
import { isJsonObject } from '../read-json.js'

/**
 * `update_room_info`: updates the fields in the request and leaves the others unchanged (see
 * https://www.tencentcloud.com/document/product/1071/76886). The vendor does not document whether an update that changes nothing triggers a
 * callback. The sandbox sends none, so that clients cannot depend on it.
 */
export const updateRoom: CommandHandler = (context, actor, { RoomInfo: roomInfo }) => {
  if (!isJsonObject(roomInfo)) {
    throw invalidParameterError('RoomInfo is missing')
  }
  updateInfo(context, actor, roomInfo)
}

/**
 * The room fields that the update callback includes. The vendor does not document whether it sends all fields or only the changed ones. The
 * vendor's sample callback has all fields, so the sandbox sends them all. `Notice` can be updated too, but it is omitted because it appears
 * in none of the samples.
 */
const updateCallbackFields = `RoomId RoomName MaxMemberCount IsMessageDisabled CoverURL Category ActivityStatus IsPublicVisible TakeSeatMode
  CustomInfo`

const updateInfo = withRoom((context, actor, room, roomInfo) => {
  const updatedInfo = { ...room.info, ...readRoomInfoFields(roomInfo, updatableFields) }
  assertOwnerOrAppAdmin(context, actor, room)
  if (isDeepStrictEqual(updatedInfo, room.info)) {
    return
  }
  room.info = updatedInfo
  sendCallback(context, actor, room, callbackCommands.updated, { RoomInfo: toVendorRoomInfo(room, updateCallbackFields) })
})

/**
 * `change_room_owner`: transfers a room to another account (see https://www.tencentcloud.com/document/product/1071/76884). Transferring a
 * room to its current owner changes nothing and sends no callback.
 */
export const changeOwner = withRoom((context, actor, room, body) => {
  const newOwner = readAccount(context, body['NewOwner_Account'], 'NewOwner_Account')
  assertOwnerOrAppAdmin(context, actor, room)
  if (newOwner === room.owner) {
    return
  }
  const owners = { CurrentOwner_Account: newOwner, OriginalOwner_Account: room.owner }
  room.owner = newOwner
  // Cancel the auto-destroy timers that started when the previous owner left or went offline.
  room.ownerLeftAt = room.ownerLostAt = null
  sendCallback(context, actor, room, callbackCommands.ownerChanged, { RoomId: room.roomId, ...owners })
})

/**
 * Simulates the vendor's `destroy_room` call. Like newer API versions, it returns the room's statistics (page 647/110040 of the vendor's
 * Chinese documentation). Destroying the room again fails with error code 100004 (room not found).
 */
export const destroyRoom = withRoom((context, actor, room) => {
  assertOwnerOrAppAdmin(context, actor, room)
  return destroyRoomWithCause(context, actor, room, 'DestroyByUser')
})

/** Simulates another program that destroys a room through the REST API, with an admin account of its own. */
export const takeDownRoom = withRoom((context, actor, room) =>
  destroyRoomWithCause(context, { ...actor, platform: 'RESTAPI' }, room, 'DestroyByUser'),
)

const destroyCallbackFields = `RoomName RoomType Owner_Account IsSeatEnabled TakeSeatMode MaxMemberCount MaxSeatCount Category CustomInfo
  IsMessageDisabled CoverURL ActivityStatus IsPublicVisible ViewCount BackgroundURL IsUnlimitedRoomEnabled`

/**
 * Destroys a room. No member callbacks are sent for users who are still in it (see https://trtc.io/document/64424).
 * @param cause `DestroyByUser` (a client or the REST API) or `DestroyBySystem`. The vendor documents no other value.
 */
export function destroyRoomWithCause(context: SandboxContext, actor: SandboxActor, room: SandboxRoom, cause: string) {
  const at = context.rooms.nextEventTime(room.roomId)
  room.destroyed = { at, cause, operator: actor.account }
  context.rooms.markDestroyed(room)
  const fields = {
    RoomId: room.roomId,
    EventType: cause,
    RoomInfo: toVendorRoomInfo(room, destroyCallbackFields),
    Statistic: getRoomStatistics(room),
  }
  sendCallback(context, actor, room, callbackCommands.destroyed, fields, at)
  return { Statistic: fields.Statistic }
}
