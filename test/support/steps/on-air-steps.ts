import type { World } from '../service/world.js'

export const seatsCommand = 'Mic.CallbackAfterSeatInfoChanged'
export const memberCommand = 'Live.CallbackAfterMemberStateChanged'

export const buildCreateCallback = (RoomId: string, owner: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterCreateRoom',
  RoomInfo: { RoomId, Owner_Account: owner },
  Operator_Account: owner,
  EventTime,
})

export const buildDestroyCallback = (RoomId: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterDestroyRoom',
  RoomId,
  EventType: 'DestroyByUser',
  EventTime,
})

/** @param holders the account in each listed seat, or null for a free seat */
export const buildSeatsCallback = (RoomId: string, holders: Readonly<Record<number, string | null>>, EventTime: number) => ({
  CallbackCommand: seatsCommand,
  RoomId,
  SeatList: Object.entries(holders).map(([index, account]) => ({ Index: Number(index), ...(account && { Member_Account: account }) })),
  EventTime,
})

export const buildMemberCallback = (RoomId: string, EventCause: string, accounts: readonly string[], EventTime: number) => ({
  CallbackCommand: memberCommand,
  RoomId,
  EventType: EventCause === 'Enter' || EventCause === 'HeartbeatRecover' ? 'Online' : 'Offline',
  EventCause,
  MemberList: accounts.map((account) => ({ Member_Account: account })),
  EventTime,
})

export const sendCallbacks = async (world: World, ...bodies: readonly object[]): Promise<void> => {
  for (const body of bodies) {
    await world.callback(body).expect(200)
  }
}

/** Returns a room's periods on air as `account since-until endedBy`, with times in minutes after `start`. */
export const describePeriods = async (world: World, roomId: string, start: number): Promise<string[]> => {
  const { body } = await world.api('get', `/v1/rooms/${encodeURIComponent(roomId)}/on-air`).expect(200)
  const toMinutes = (time: string | null | undefined): string => (time ? String((Date.parse(time) - start) / 60_000) : '?')
  return body.items.map(
    ({ account, since, until, endedBy }: Record<string, string | null>) => `${account} ${toMinutes(since)}-${toMinutes(until)} ${endedBy}`,
  )
}
