/** The vendor's seat commands, and the client actions that do the same. The vendor documents no specific error codes for them. */
import { readAccount, withRoom, type SandboxContext } from '../rooms/context.js'
import type { SandboxActor, SandboxRoom } from '../rooms/room.js'
import { assignSeats, findHolder, findSeatOf, listSeatIndexes, toVendorSeats, vacateSeat } from '../rooms/seats.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'

/** `get_seat_list`: returns every seat, including the free ones. */
export const getSeatList = withRoom((_context, _actor, room) => ({ SeatList: toVendorSeats(room, listSeatIndexes(room)) }))

/** `pick_user_on_seat`: puts a member of the room on a free seat. */
export const pickUserOnSeat = withRoom((context, actor, room, body) => {
  const account = readAccount(context, body['Member_Account'], 'Member_Account')
  seatAccount(context, actor, room, account, readSeatIndex(room, body['Index'], 'Index'))
})

/** `kick_user_off_seat` */
export const kickUserOffSeat = withRoom((context, actor, room, body) => {
  const account = readAccount(context, body['Member_Account'], 'Member_Account')
  requireSeatOf(room, account)
  vacateSeat(context, actor, room, account)
})

/** The values of `Policy` in `move_user_to_seat`, which says what to do if the new seat is taken. Any other value rejects the move. */
const movePolicies = { removeHolder: 1, swap: 2 }

/** `move_user_to_seat` */
export const moveUserToSeat = withRoom((context, actor, room, body) => {
  const account = readAccount(context, body['Member_Account'], 'Member_Account')
  const oldIndex = requireSeatOf(room, account)
  const newIndex = readSeatIndex(room, body['SeatIndex'], 'SeatIndex')
  if (newIndex === oldIndex) {
    return
  }
  const policy = body['Policy']
  if (policy !== movePolicies.removeHolder && policy !== movePolicies.swap) {
    assertSeatIsFree(room, newIndex)
  }
  const newHolderOfOldSeat = policy === movePolicies.swap ? findHolder(room, newIndex) : undefined
  assignSeats(context, actor, room, new Map([[oldIndex, newHolderOfOldSeat]]).set(newIndex, account))
})

/** A user takes the given seat, or the first free one. A user who already has a seat moves. */
export const takeSeat = withRoom((context, actor, room, body) => {
  const firstFreeSeat = listSeatIndexes(room).find((index) => findHolder(room, index) === undefined)
  seatAccount(context, actor, room, actor.account, readSeatIndex(room, body['Index'] ?? firstFreeSeat ?? 0, 'seat'))
})

export const leaveSeat = withRoom((context, actor, room) => {
  requireSeatOf(room, actor.account)
  vacateSeat(context, actor, room, actor.account)
})

const seatAccount = (context: SandboxContext, actor: SandboxActor, room: SandboxRoom, account: string, index: number): void => {
  if (!room.members.some((member) => member.account === account) && !room.bots.includes(account)) {
    throw new VendorApiError(100005, 'not a member of the room')
  }
  assertSeatIsFree(room, index)
  const holders = new Map<number, string | undefined>([[index, account]])
  const oldIndex = findSeatOf(room, account)
  if (oldIndex !== undefined) {
    holders.set(oldIndex, undefined)
  }
  assignSeats(context, actor, room, holders)
}

const readSeatIndex = (room: SandboxRoom, value: unknown, name: string): number => {
  const indexes = listSeatIndexes(room)
  if (typeof value !== 'number' || !indexes.includes(value)) {
    throw invalidParameterError(`${name} must be an integer from 0 to ${indexes.length - 1}`)
  }
  return value
}

const assertSeatIsFree = (room: SandboxRoom, index: number): void => {
  if (findHolder(room, index) !== undefined) {
    throw invalidParameterError(`seat ${index} is taken`)
  }
}

const requireSeatOf = (room: SandboxRoom, account: string): number => {
  const index = findSeatOf(room, account)
  if (index === undefined) {
    throw invalidParameterError('the user is not on a seat')
  }
  return index
}
