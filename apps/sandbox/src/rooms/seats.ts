import { seatsChangedCallbackType } from '#live-engine/wire'
import type { SandboxActor } from '../actor.js'
import { sendCallback, type SandboxContext } from './context.js'
import type { SandboxRoom } from './room.js'

/** Returns seats in the vendor's format. A free seat has no `Member_Account`. The sandbox does not simulate locked seats. */
export const toVendorSeats = (room: SandboxRoom, indexes: readonly number[]) =>
  indexes.map((index) => ({
    Index: index,
    Member_Account: findSeatOccupant(room, index),
    IsTakenDisabled: false,
    IsVideoDisabled: false,
    IsAudioDisabled: false,
  }))

/** The maximum number of seats that the sandbox simulates, even if `MaxSeatCount` is higher. The real limit depends on the billing plan. */
const maxSimulatedSeats = 100

export const listSeatIndexes = (room: SandboxRoom): readonly number[] =>
  Array.from({ length: Math.min(room.info.MaxSeatCount, maxSimulatedSeats) }, (_, index) => index)

export const findSeatOccupant = (room: SandboxRoom, index: number): string | undefined =>
  room.seats.find((seat) => seat.index === index)?.account

export const findSeatOfAccount = (room: SandboxRoom, account: string): number | undefined =>
  room.seats.find((seat) => seat.account === account)?.index

/**
 * Assigns or frees seats, and sends a single callback for all of the changes.
 * @param holders Maps each seat index to the account that gets the seat, or to undefined to free the seat.
 */
export const assignSeats = (
  context: SandboxContext,
  actor: SandboxActor,
  room: SandboxRoom,
  holders: ReadonlyMap<number, string | undefined>,
): void => {
  const newSeats = [...holders].flatMap(([index, account]) => (account === undefined ? [] : [{ index, account }]))
  room.seats = [...room.seats.filter(({ index }) => !holders.has(index)), ...newSeats].toSorted((a, b) => a.index - b.index)
  const indexes = context.seatReports.seatList === 'all' ? listSeatIndexes(room) : [...holders.keys()].toSorted((a, b) => a - b)
  sendCallback(context, actor, room, seatsChangedCallbackType, {
    Operator_Account: undefined,
    RoomId: room.roomId,
    SeatList: toVendorSeats(room, indexes),
  })
}

/** Frees the account's seat, if it has one. */
export const vacateSeat = (context: SandboxContext, actor: SandboxActor, room: SandboxRoom, account: string): void => {
  const index = findSeatOfAccount(room, account)
  if (index !== undefined) {
    assignSeats(context, actor, room, new Map([[index, undefined]]))
  }
}
