import { callback, type Callback, type Happening } from './callback.js'

export interface Series {
  /** Begins the room ids. Each run has its own: a store may hold what earlier runs have left. */
  readonly run: string
  readonly shape: Shape
  /** Rooms that are open at a time. */
  readonly rooms: number
  /** Unix milliseconds; one callback happens each millisecond from there on. */
  readonly startedAt: number
}

/** Callbacks between the creation of a room and its end, both included. */
const lifeLength = 10
const padding = 'x'.repeat(10_000)

const happeningAt = (age: number): Happening => (age === 0 ? 'create' : age % 2 === 1 ? 'give' : 'rename')
const givenAt = (age: number): number => Math.ceil(age / 2)

/** Rooms open and end all the time, so that each part of a run has the same mix. The first round creates every room. */
const lives = ({ run, rooms, startedAt }: Series, n: number): Callback => {
  const slot = n % rooms
  const turn = Math.floor(n / rooms) + (slot % lifeLength)
  const age = turn % lifeLength
  const happening = n < rooms ? 'create' : age === lifeLength - 1 ? 'destroy' : happeningAt(age)
  const RoomId = `${run}-${slot}-${Math.floor(turn / lifeLength)}`
  return callback(happening, { RoomId, EventTime: startedAt + n, slot, given: givenAt(age) })
}

/** Rooms that never end. */
const endless = ({ run, rooms, startedAt }: Series, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms)
  return callback(happeningAt(age), { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given: givenAt(age) })
}

/** Rooms whose ids are used again for every broadcast, as the vendor's kit does. */
const reused = ({ run, rooms, startedAt }: Series, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms) % lifeLength
  const happening = age === lifeLength - 1 ? 'destroy' : happeningAt(age)
  return callback(happening, { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given: givenAt(age) })
}

/** Rooms that are older than the ledger: it hears of nothing but their changes of owner. */
const handedOn = ({ run, rooms, startedAt }: Series, n: number): Callback => {
  const slot = n % rooms
  return callback('give', { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, given: Math.floor(n / rooms) + 1 })
}

const minute = 60_000

/** Broadcasts of five minutes to an hour, each reported as a whole, and no two alike; twenty begin in a minute. */
const broadcasts = ({ run, rooms, startedAt }: Series, n: number): Callback => {
  const index = Math.floor(n / 2)
  const slot = index % rooms
  const begun = startedAt + (index * minute) / 20
  const about = { RoomId: `${run}-${slot}`, slot, given: 0 }
  if (n % 2 === 0) {
    return callback('create', { ...about, EventTime: begun })
  }
  const viewers = (index * 7919) % 5003
  const Statistic = {
    TotalViewers: viewers,
    TotalGiftsSent: viewers % 100,
    TotalGiftCoins: (index * 6007) % 20_011,
    TotalUniqueGiftSenders: viewers % 40,
    TotalLikesReceived: viewers * 7,
  }
  return { ...callback('destroy', { ...about, EventTime: begun + (5 + ((index * 37) % 56)) * minute }), Statistic }
}

const shapes = {
  lives,
  handedOn,
  broadcasts,
  reused,
  endless,
  /** Each thousand in another order than it happened in: 617 and 1,000 have no common divisor. */
  shuffled: (series: Series, n: number) => endless(series, n - (n % 1000) + (((n % 1000) * 617) % 1000)),
  padded: (series: Series, n: number) => ({ ...lives(series, n), CustomInfo: padding }),
}
export type Shape = keyof typeof shapes

/** The n-th callback of a series. */
export const callbackAt = (series: Series, n: number): Callback => shapes[series.shape](series, n)
