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

const getActionAt = (age: number): RoomAction => (age === 0 ? 'create' : age % 2 === 1 ? 'changeOwner' : 'rename')
const countOwnerChangesAt = (age: number): number => Math.ceil(age / 2)

/** Rooms are created and destroyed continuously, so that the mix of callbacks is steady. The first round creates every room. */
const createShortLifeCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const step = Math.floor(n / rooms) + (slot % lifeLength)
  const age = step % lifeLength
  const action = n < rooms ? 'create' : age === lifeLength - 1 ? 'destroy' : getActionAt(age)
  const RoomId = `${run}-${slot}-${Math.floor(step / lifeLength)}`
  return createCallback(action, { RoomId, EventTime: startedAt + n, slot, ownerChanges: countOwnerChangesAt(age) })
}

/** Like `createShortLifeCallback`, but each host acts for themselves. There, every transfer and ending is an outside action. */
const createHostedCallback = (series: CallbackSeries, n: number): Callback => {
  const slot = n % series.rooms
  const age = (Math.floor(n / series.rooms) + slot) % lifeLength
  const ownerChanges = countOwnerChangesAt(n < series.rooms ? age : Math.max(0, age - 1))
  return { ...createShortLifeCallback(series, n), Operator_Account: `host-${slot + ownerChanges}` }
}

/** Rooms that are never destroyed. */
const createEndlessRoomCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms)
  return createCallback(getActionAt(age), {
    RoomId: `${run}-${slot}`,
    EventTime: startedAt + n,
    slot,
    ownerChanges: countOwnerChangesAt(age),
  })
}

/** Rooms that reuse their ID for every broadcast, as TUILiveKit does. */
const createReusedRoomCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms) % lifeLength
  const action = age === lifeLength - 1 ? 'destroy' : getActionAt(age)
  return createCallback(action, { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, ownerChanges: countOwnerChangesAt(age) })
}

/** Rooms that keep a score in their metadata and are never destroyed. The owner changes nine times early on, and rarely after that. */
const createScoredRoomCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms)
  const countOwnerChanges = (facts: number): number => Math.min(9, Math.floor(facts / 10)) + Math.floor(facts / 2_500)
  const ownerChanges = countOwnerChanges(age)
  const change = ownerChanges > countOwnerChanges(age - 1) ? 'changeOwner' : 'score'
  return createCallback(age === 0 ? 'create' : change, { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, ownerChanges })
}

/** Rooms that are never destroyed, and in which every third fact is an owner change. */
const createRotatingOwnerCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  const age = Math.floor(n / rooms)
  const action = age === 0 ? 'create' : (['changeOwner', 'rename', 'score'] as const)[age % 3]!
  return createCallback(action, { RoomId: `${run}-${slot}`, EventTime: startedAt + n, slot, ownerChanges: Math.floor(age / 3) })
}

/** Rooms that were created before the ledger existed, so that it sees only their owner changes. */
const createOwnerChangeCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const slot = n % rooms
  return createCallback('changeOwner', {
    RoomId: `${run}-${slot}`,
    EventTime: startedAt + n,
    slot,
    ownerChanges: Math.floor(n / rooms) + 1,
  })
}

const minuteMs = 60_000

/** Complete broadcasts that all differ and last between five minutes and an hour. Twenty start per minute. */
const createBroadcastCallback = ({ run, rooms, startedAt }: CallbackSeries, n: number): Callback => {
  const index = Math.floor(n / 2)
  const slot = index % rooms
  const broadcastStartedAt = startedAt + (index * minuteMs) / 20
  const roomOptions = { RoomId: `${run}-${slot}`, slot, ownerChanges: 0 }
  if (n % 2 === 0) {
    return createCallback('create', { ...roomOptions, EventTime: broadcastStartedAt })
  }
  const viewers = (index * 7919) % 5003
  const Statistic = {
    TotalViewers: viewers,
    TotalGiftsSent: viewers % 100,
    TotalGiftCoins: (index * 6007) % 20_011,
    TotalUniqueGiftSenders: viewers % 40,
    TotalLikesReceived: viewers * 7,
  }
  return {
    ...createCallback('destroy', { ...roomOptions, EventTime: broadcastStartedAt + (5 + ((index * 37) % 56)) * minuteMs }),
    Statistic,
  }
}

const shapes = {
  lives: createShortLifeCallback,
  hosted: createHostedCallback,
  handedOn: createOwnerChangeCallback,
  broadcasts: createBroadcastCallback,
  reused: createReusedRoomCallback,
  endless: createEndlessRoomCallback,
  rotatingOwners: createRotatingOwnerCallback,
  scored: createScoredRoomCallback,
  /** Shuffles each block of 1,000 callbacks. Every index occurs once because 617 and 1,000 are coprime. */
  shuffled: (series: CallbackSeries, n: number) => createEndlessRoomCallback(series, n - (n % 1000) + (((n % 1000) * 617) % 1000)),
  padded: (series: CallbackSeries, n: number) => ({ ...createShortLifeCallback(series, n), CustomInfo: padding }),
}
export type WorkloadShape = keyof typeof shapes

/** Returns the nth callback of a series. */
export const callbackAt = (series: CallbackSeries, n: number): Callback => shapes[series.shape](series, n)
