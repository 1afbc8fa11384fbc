import { createCallback, type Callback, type RoomAction } from './callback.js'

export interface CallbackSeries {
  /** The room ID prefix. Each run uses its own, because the store may contain rooms from earlier runs. */
  readonly run: string
  readonly shape: WorkloadShape
  /** The number of rooms that are open at once. */
  readonly rooms: number
  /** The time of the first callback in Unix milliseconds. Each further callback is one millisecond later. */
  readonly startedAt: number
}

/** The number of callbacks in a room's life, including its creation and destruction. */
const lifeLength = 10
const padding = 'x'.repeat(10_000)

const happeningAt = (age: number): RoomAction => (age === 0 ? 'create' : age % 2 === 1 ? 'give' : 'rename')
const givenAt = (age: number): number => Math.ceil(age / 2)

/** Rooms are created and destroyed continuously, so that the mix of callbacks is steady. The first round creates every room. */
const lives = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const turn = Math.floor(n / rooms) + (slot % lifeLength)
  const age = turn % lifeLength
  const happening = n < rooms ? 'create' : age === lifeLength - 1 ? 'destroy' : happeningAt(age)
  const RoomId = `${run}-${slot}-${Math.floor(turn / lifeLength)}`
  return createCallback(happening, { RoomId, EventTime: startedAt + n, slot, given: givenAt(age) })
}

/** Rooms that are never destroyed. */
const endless = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms)
  return createCallback(happeningAt(age), { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given: givenAt(age) })
}

/** Rooms that reuse their ID for every broadcast, as TUILiveKit does. */
const reused = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms) % lifeLength
  const happening = age === lifeLength - 1 ? 'destroy' : happeningAt(age)
  return createCallback(happening, { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given: givenAt(age) })
}

/** Rooms that keep a score in their metadata and are never destroyed. The owner changes nine times early on, and rarely after that. */
const scored = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms)
  const countOwnerChanges = (facts: number): number => Math.min(9, Math.floor(facts / 10)) + Math.floor(facts / 2_500)
  const given = countOwnerChanges(age)
  const change = given > countOwnerChanges(age - 1) ? 'give' : 'score'
  return createCallback(age === 0 ? 'create' : change, { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given })
}

/** Rooms that were created before the ledger existed, so that it sees only their owner changes. */
const handedOn = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  return createCallback('give', { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given: Math.floor(n / rooms) + 1 })
}

const minute = 60_000

/** Complete broadcasts that all differ and last between five minutes and an hour. Twenty start per minute. */
const broadcasts = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const index = Math.floor(n / 2)
  const slot = index % rooms
  const begun = startedAt + (index * minute) / 20
  const about = { RoomId: `${run}-${slot}`, slot, given: 0 }
  if (n % 2 === 0) {
    return createCallback('create', { ...about, EventTime: begun })
  }
  const viewers = (index * 7919) % 5003
  const Statistic = {
    TotalViewers: viewers,
    TotalGiftsSent: viewers % 100,
    TotalGiftCoins: (index * 6007) % 20_011,
    TotalUniqueGiftSenders: viewers % 40,
    TotalLikesReceived: viewers * 7,
  }
  return { ...createCallback('destroy', { ...about, EventTime: begun + (5 + ((index * 37) % 56)) * minute }), Statistic }
}

const shapes = {
  lives,
  handedOn,
  broadcasts,
  reused,
  endless,
  scored,
  /** Shuffles each block of 1,000 callbacks. Every index occurs once because 617 and 1,000 are coprime. */
  shuffled: (series: CallbackSeries, n: number) => endless(series, n - (n % 1000) + (((n % 1000) * 617) % 1000)),
  padded: (series: CallbackSeries, n: number) => ({ ...lives(series, n), CustomInfo: padding }),
}
export type WorkloadShape = keyof typeof shapes

/** Returns the nth callback of a series. */
export const callbackAt = (series: CallbackSeries, n: number): Callback => shapes[series.shape](series, n)
