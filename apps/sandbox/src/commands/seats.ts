/** Handlers for the vendor's seat commands and for users who take or leave a seat. The vendor documents no seat-specific error codes. */
import type { SandboxActor } from '../actor.js'
import { readAccount, withRoom, type SandboxContext } from '../rooms/context.js'
import type { SandboxRoom } from '../rooms/room.js'
import { assignSeats, findSeatOccupant, findSeatOfAccount, listSeatIndexes, toVendorSeats, vacateSeat } from '../rooms/seats.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'

/** `get_seat_list`: returns every seat, including the free ones. */
export const getSeatList = withRoom((_context, _actor, room) => ({ SeatList: toVendorSeats(room, listSeatIndexes(room)) }))

/** `pick_user_on_seat`: assigns a free seat to a member of the room. */
export const pickUserOnSeat = withRoom((context, actor, room, body) => {
  const account = readAccount(context, body['Member_Account'], 'Member_Account')
  seatAccount(context, actor, room, account, readSeatIndex(room, body['Index'], 'Index'))
})

/** `kick_user_off_seat`: removes a user from their seat. */
export const kickUserOffSeat = withRoom((context, actor, room, body) => {
  const account = readAccount(context, body['Member_Account'], 'Member_Account')
  requireSeatOf(room, account)
  vacateSeat(context, actor, room, account)
})

/**
 * The `Policy` values of `move_user_to_seat`. The policy decides what happens if the target seat is occupied. With any other value, a move
 * to an occupied seat is rejected.
 */
const movePolicies = { removeHolder: 1, swap: 2 }

/** `move_user_to_seat`: moves a seated user to another seat. */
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
  const newHolderOfOldSeat = policy === movePolicies.swap ? findSeatOccupant(room, newIndex) : undefined
  assignSeats(context, actor, room, new Map([[oldIndex, newHolderOfOldSeat]]).set(newIndex, account))
})

/** Simulates a user taking the requested seat, or the first free seat by default. A user who is already seated moves to the new seat. */
export const takeSeat = withRoom((context, actor, room, body) => {
  const firstFreeSeat = listSeatIndexes(room).find((index) => findSeatOccupant(room, index) === undefined)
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
  const oldIndex = findSeatOfAccount(room, account)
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
  if (findSeatOccupant(room, index) !== undefined) {
    throw invalidParameterError(`seat ${index} is taken`)
  }
}

const requireSeatOf = (room: SandboxRoom, account: string): number => {
  const index = findSeatOfAccount(room, account)
  if (index === undefined) {
    throw invalidParameterError('the user is not on a seat')
  }
  return index
}
