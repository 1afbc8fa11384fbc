import { isDeepStrictEqual } from 'node:util'
import { callbackCommands } from '#live-engine/wire'
import { invalidParameterError } from '../vendor-api-error.js'
import { readRoomInfoFields, updatableFields } from '../rooms/info-rules.js'
import { toVendorRoomInfo, getRoomStatistics, type SandboxActor, type SandboxRoom } from '../rooms/room.js'
import { withRoom, assertOperator, readAccount, sendCallback, type CommandHandler, type SandboxContext } from '../rooms/context.js'
import { isJsonObject } from '../read-json.js'

/**
 * `update_room_info`: the fields that are there, the others stay (tc 1071/76886). The vendor does not document an update that
 * changes nothing; the sandbox sends no callback for it, so that clients cannot come to rely on one.
 */
export const updateRoom: CommandHandler = (world, actor, { RoomInfo: given }) => {
  if (!isJsonObject(given)) {
    throw invalidParameterError('RoomInfo is missing')
  }
  updateInfo(world, actor, given)
}

/**
 * The documentation does not say whether the callback's RoomInfo holds the changed fields or a snapshot. Its sample shows every
 * field, so the sandbox sends all of them. Notice is in no edition of it, though the command accepts one.
 */
const shownByUpdate = `RoomId RoomName MaxMemberCount IsMessageDisabled CoverURL Category ActivityStatus IsPublicVisible TakeSeatMode
  CustomInfo`

const updateInfo = withRoom((world, actor, room, given) => {
  const after = { ...room.info, ...readRoomInfoFields(given, updatableFields) }
  assertOperator(world, actor, room)
  if (isDeepStrictEqual(after, room.info)) {
    return
  }
  room.info = after
  sendCallback(world, actor, room, callbackCommands.updated, { RoomInfo: toVendorRoomInfo(room, shownByUpdate) })
})

/** `change_room_owner` (tc 1071/76884). The same owner again is no change, and causes no callback. */
export const changeOwner = withRoom((world, actor, room, body) => {
  const next = readAccount(world, body['NewOwner_Account'], 'NewOwner_Account')
  assertOperator(world, actor, room)
  if (next === room.owner) {
    return
  }
  const owners = { CurrentOwner_Account: next, OriginalOwner_Account: room.owner }
  room.owner = next
  // The waits of rules 2 and 3 are about the owner, and that is somebody else now.
  room.ownerLeftAt = room.ownerLostAt = null
  sendCallback(world, actor, room, callbackCommands.ownerChanged, { RoomId: room.roomId, ...owners })
})

/** `destroy_room`, with the totals that newer editions return (cn 647/110040). Again: 100004. */
export const destroyRoom = withRoom((world, actor, room) => {
  assertOperator(world, actor, room)
  return endRoom(world, actor, room, 'DestroyByUser')
})

const shownByDestroy = `RoomName RoomType Owner_Account IsSeatEnabled TakeSeatMode MaxMemberCount MaxSeatCount Category CustomInfo
  IsMessageDisabled CoverURL ActivityStatus IsPublicVisible ViewCount BackgroundURL IsUnlimitedRoomEnabled`

/**
 * Ends a room's life. No member callbacks follow for those still inside (trtc 64424).
 * @param cause `DestroyByUser` (a client or the REST API) or `DestroyBySystem`; no third value is documented
 */
export function endRoom(world: SandboxContext, actor: SandboxActor, room: SandboxRoom, cause: string) {
  const at = world.rooms.nextEventTime(room.roomId)
  room.destroyed = { at, cause, operator: actor.account }
  world.rooms.markDestroyed(room)
  const fields = {
    RoomId: room.roomId,
    EventType: cause,
    RoomInfo: toVendorRoomInfo(room, shownByDestroy),
    Statistic: getRoomStatistics(room),
  }
  sendCallback(world, actor, room, callbackCommands.destroyed, fields, at)
  return { Statistic: fields.Statistic }
}
