import { vendorLimits } from '#live-engine/wire'
import { invalidParameterError } from '../vendor-api-error.js'
import { toVendorRoomInfo } from '../rooms/room.js'
import { withRoom, type CommandHandler } from '../rooms/context.js'

const roomInfoFields = `RoomId RoomName RoomType Owner_Account CreateTime IsSeatEnabled TakeSeatMode MaxSeatCount MaxMemberCount
  IsMessageDisabled CoverURL Category ActivityStatus ViewCount IsPublicVisible Notice SeatTemplate`
const roomListFields = 'RoomName RoomId Owner_Account CoverURL Category CreateTime ActivityStatus ViewCount'

/** `get_room_info` (see https://www.tencentcloud.com/document/product/1071/76887). No callback has `Notice` or `SeatTemplate`. */
export const getRoomInfo = withRoom((_context, _actor, room) => ({ RoomInfo: toVendorRoomInfo(room, roomInfoFields) }))

/**
 * `get_room_list` (see https://www.tencentcloud.com/document/product/1071/76888): lists public rooms, most viewed first, at most 20 per
 * page. The last page has `Next: ""`. Like the real vendor, the sandbox uses an offset as the cursor. A room may therefore be listed twice
 * or skipped if its rank changes between two calls.
 */
export const getRoomList: CommandHandler = (context, _actor, { Next: next, Count: count }) => {
  if (typeof next !== 'string' || !/^\d{0,9}$/.test(next)) {
    throw invalidParameterError('Next must be empty or a cursor from an earlier response')
  }
  if (typeof count !== 'number' || !Number.isSafeInteger(count) || count < 1) {
    throw invalidParameterError('Count must be a positive integer')
  }
  const publicRooms = context.rooms
    .active()
    .filter((room) => room.info.IsPublicVisible)
    .toSorted((a, b) => b.entries - a.entries || (a.roomId < b.roomId ? -1 : 1))
  const from = Number(next)
  const to = from + Math.min(count, vendorLimits.roomListCount)
  return {
    Next: to < publicRooms.length ? String(to) : '',
    RoomList: publicRooms.slice(from, to).map((room) => toVendorRoomInfo(room, roomListFields)),
  }
}
