import { vendorLimits } from '#live-engine/wire'
import { invalidParameterError } from '../vendor-api-error.js'
import { toVendorRoomInfo } from '../rooms/room.js'
import { withRoom, type CommandHandler } from '../rooms/context.js'

const shownAlone = `RoomId RoomName RoomType Owner_Account CreateTime IsSeatEnabled TakeSeatMode MaxSeatCount MaxMemberCount
  IsMessageDisabled CoverURL Category ActivityStatus ViewCount IsPublicVisible Notice`
const shownInList = 'RoomName RoomId Owner_Account CoverURL Category CreateTime ActivityStatus ViewCount'

/** `get_room_info` (tc 1071/76887): the only place where a notice can be read. */
export const getRoomInfo = withRoom((_world, _actor, room) => ({ RoomInfo: toVendorRoomInfo(room, shownAlone) }))

/**
 * `get_room_list` (tc 1071/76888): public rooms only, most viewed first, at most 20 a page, `Next: ""` at the end. The cursor
 * is an offset, so rooms that rise or fall between two calls are seen twice or not at all, as at the vendor.
 */
export const getRoomList: CommandHandler = (world, _actor, { Next: next, Count: count }) => {
  if (typeof next !== 'string' || !/^\d{0,9}$/.test(next)) {
    throw invalidParameterError('Next must be a cursor of an earlier answer, or empty')
  }
  if (typeof count !== 'number' || !Number.isSafeInteger(count) || count < 1) {
    throw invalidParameterError('Count must be a positive integer')
  }
  const listed = world.rooms
    .active()
    .filter((room) => room.info.IsPublicVisible)
    .toSorted((a, b) => b.entries - a.entries || (a.roomId < b.roomId ? -1 : 1))
  const from = Number(next)
  const to = from + Math.min(count, vendorLimits.roomListCount)
  return { Next: to < listed.length ? String(to) : '', RoomList: listed.slice(from, to).map((room) => toVendorRoomInfo(room, shownInList)) }
}
