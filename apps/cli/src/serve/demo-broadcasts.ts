/** Sample broadcasts that give the demo ledger some history. */

/** The owners of a broadcast in order, each with the number of minutes that they owned the room. */
type Owners = Readonly<Record<string, number>>
type Totals = readonly [viewers: number, giftsSent: number, giftCoins: number, giftSenders: number, likes: number]

interface Extras {
  /** A co-host's account, and the times at which the co-host joined and left. Times are minutes since the start of the broadcast. */
  readonly coHost?: readonly [account: string, from: number, to: number]
  /** The host left early, and the vendor closed the empty room after its idle period. */
  readonly hostLeftEarly?: boolean
}

export interface DemoBroadcast extends Extras {
  readonly roomId: string
  readonly roomName: string
  /** Unix milliseconds */
  readonly start: number
  readonly owners: Owners
  readonly totals: Totals
}

const roomNames = { 'maya-live': 'Maya live', 'open-stage': 'Open stage', 'night-radio': 'Night radio' } as const

// Times are UTC. No broadcast is exactly seven days old, so the totals for the last seven days are the same at any time of day.
const broadcasts: readonly (readonly [roomId: keyof typeof roomNames, daysAgo: number, startTime: string, Owners, Totals, Extras?])[] = [
  ['maya-live', 13, '19:00', { maya: 118 }, [1204, 86, 4310, 31, 9120]],
  ['night-radio', 12, '22:30', { ben: 175 }, [342, 12, 480, 7, 1015]],
  ['maya-live', 11, '19:05', { maya: 96 }, [987, 61, 2950, 24, 7340]],
  ['open-stage', 10, '17:00', { dora: 62, ben: 45 }, [531, 40, 1720, 18, 2260]],
  ['maya-live', 9, '19:00', { maya: 141 }, [1530, 122, 6875, 47, 12480]],
  ['maya-live', 6, '19:00', { maya: 112 }, [1118, 74, 3640, 29, 8275]],
  ['night-radio', 5, '22:30', { ben: 165 }, [365, 15, 610, 9, 1190], { hostLeftEarly: true }],
  ['maya-live', 4, '19:10', { maya: 134 }, [1422, 98, 5205, 38, 10960], { coHost: ['dora', 30, 75] }],
  ['open-stage', 3, '17:00', { dora: 50, maya: 40 }, [604, 52, 2135, 21, 2875]],
  ['maya-live', 2, '19:00', { maya: 94 }, [1061, 69, 3380, 26, 7810]],
]

const minuteMs = 60_000
/** How long the vendor waits, by default, before it closes an empty room. */
const idleMinutes = 30
const dayMs = 24 * 60 * minuteMs

/**
 * Builds the callbacks that the vendor would have sent for the broadcasts that the manual's examples use.
 * @param now Unix milliseconds
 * @returns lines for `POST /v1/callbacks/import`
 */
export const createDemoCallbacks = (now: number): readonly string[] =>
  broadcasts.flatMap(([roomId, daysAgo, startTime, owners, totals, extras = {}]) => {
    const midnight = now - (now % dayMs) - daysAgo * dayMs
    const start = midnight + Date.parse(`1970-01-01T${startTime}Z`)
    return toImportLines({ roomId, roomName: roomNames[roomId], start, owners, totals, ...extras })
  })

/** Returns the callbacks of a broadcast as lines for `POST /v1/callbacks/import`. */
export const toImportLines = (broadcast: DemoBroadcast): readonly string[] =>
  listCallbacks(broadcast).map(([minute, body]) => {
    const time = broadcast.start + minute * minuteMs
    return JSON.stringify({ body: { ...body, EventTime: time }, receivedAt: new Date(time + 200).toISOString(), optPlatform: 'iOS' })
  })

/** A callback body without a timestamp, paired with its send time in minutes since the start of the broadcast. */
type TimedCallback = readonly [minute: number, body: object]

const listCallbacks = ({ roomId: RoomId, roomName, owners, totals, ...extras }: DemoBroadcast): readonly TimedCallback[] => {
  const callbacks: TimedCallback[] = []
  const addRoomCallback = (minute: number, command: string, Operator_Account: string, fields: object): void => {
    callbacks.push([minute, { CallbackCommand: `Live.CallbackAfter${command}`, Operator_Account, ...fields }])
  }
  const addSeatCallback = (minute: number, Index: number, Member_Account?: string): void => {
    callbacks.push([minute, { CallbackCommand: 'Mic.CallbackAfterSeatInfoChanged', RoomId, SeatList: [{ Index, Member_Account }] }])
  }

  let owner = Object.keys(owners)[0]!
  let minute = 0
  addRoomCallback(0, 'CreateRoom', owner, { RoomInfo: { RoomId, RoomName: roomName, RoomType: 'Live', Owner_Account: owner } })
  for (const [nextOwner, minutes] of Object.entries(owners)) {
    if (nextOwner !== owner) {
      addRoomCallback(minute, 'ChangeOwner', owner, { RoomId, OriginalOwner_Account: owner, CurrentOwner_Account: nextOwner })
    }
    addSeatCallback(minute, 0, nextOwner)
    owner = nextOwner
    minute += minutes
  }
  if (extras.coHost) {
    const [account, from, to] = extras.coHost
    addSeatCallback(from, 1, account)
    addSeatCallback(to, 1)
  }

  const [TotalViewers, TotalGiftsSent, TotalGiftCoins, TotalUniqueGiftSenders, TotalLikesReceived] = totals
  const Statistic = { TotalViewers, TotalGiftsSent, TotalGiftCoins, TotalUniqueGiftSenders, TotalLikesReceived }
  const RoomInfo = { RoomId, Owner_Account: owner }
  if (extras.hostLeftEarly) {
    addSeatCallback(minute - idleMinutes, 0)
    addRoomCallback(minute, 'DestroyRoom', '@TIM#SYSTEM', { RoomId, EventType: 'DestroyBySystem', RoomInfo, Statistic })
  } else {
    addRoomCallback(minute, 'DestroyRoom', owner, { RoomId, EventType: 'DestroyByUser', RoomInfo, Statistic })
  }
  return callbacks.toSorted(([a], [b]) => a - b)
}
