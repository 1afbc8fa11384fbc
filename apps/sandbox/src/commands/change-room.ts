import { isDeepStrictEqual } from 'node:util'
import { callbackCommands } from '#live-engine/wire'
import { illegal } from '../refusal.js'
import { readInfo, updateFields } from '../rooms/info-rules.js'
import { show, statistic, type Actor, type Room } from '../rooms/room.js'
import { inRoom, assertOperator, readAccount, sendCallback, type Action, type World } from '../rooms/world.js'
import { isObject } from '../read-json.js'

/**
 * `update_room_info`: the fields that are there, the others stay (tc 1071/76886). The vendor does not document an update that
 * changes nothing; the sandbox sends no callback for it, so that clients cannot come to rely on one.
 */
export const updateRoom: Action = (world, actor, { RoomInfo: given }) => {
  if (!isObject(given)) throw illegal('RoomInfo is missing')
  updateInfo(world, actor, given)
}

/**
 * The documentation does not say whether the callback's RoomInfo holds the changed fields or a snapshot. Its sample shows every
 * field, so the sandbox sends all of them. Notice is in no edition of it, though the command accepts one.
 */
const shownByUpdate = `RoomId RoomName MaxMemberCount IsMessageDisabled CoverURL Category ActivityStatus IsPublicVisible TakeSeatMode
  CustomInfo`

const updateInfo = inRoom((world, actor, room, given) => {
  const after = { ...room.info, ...readInfo(given, updateFields) }
  assertOperator(world, actor, room)
  if (isDeepStrictEqual(after, room.info)) return
  room.info = after
  sendCallback(world, actor, room, callbackCommands.updated, { RoomInfo: show(room, shownByUpdate) })
})

/** `change_room_owner` (tc 1071/76884). The same owner again is no change, and causes no callback. */
export const changeOwner = inRoom((world, actor, room, body) => {
  const next = readAccount(world, body['NewOwner_Account'], 'NewOwner_Account')
  assertOperator(world, actor, room)
  if (next === room.owner) return
  const owners = { CurrentOwner_Account: next, OriginalOwner_Account: room.owner }
  room.owner = next
  // The waits of rules 2 and 3 are about the owner, and that is somebody else now.
  room.ownerLeftAt = room.ownerLostAt = null
  sendCallback(world, actor, room, callbackCommands.ownerChanged, { RoomId: room.roomId, ...owners })
})

/** `destroy_room`, with the totals that newer editions return (cn 647/110040). Again: 100004. */
export const destroyRoom = inRoom((world, actor, room) => {
  assertOperator(world, actor, room)
  return endRoom(world, actor, room, 'DestroyByUser')
})

const shownByDestroy = `RoomName RoomType Owner_Account IsSeatEnabled TakeSeatMode MaxMemberCount MaxSeatCount Category CustomInfo
  IsMessageDisabled CoverURL ActivityStatus IsPublicVisible ViewCount BackgroundURL IsUnlimitedRoomEnabled`

/**
 * Ends a room's life. No member callbacks follow for those still inside (trtc 64424).
 * @param cause `DestroyByUser` (a client or the REST API) or `DestroyBySystem`; no third value is documented
 */
export function endRoom(world: World, actor: Actor, room: Room, cause: string) {
  const at = world.rooms.stamp(room.roomId)
  room.destroyed = { at, cause, operator: actor.account }
  world.rooms.markDestroyed(room)
  const fields = { RoomId: room.roomId, EventType: cause, RoomInfo: show(room, shownByDestroy), Statistic: statistic(room) }
  sendCallback(world, actor, room, callbackCommands.destroyed, fields, at)
  return { Statistic: fields.Statistic }
}
