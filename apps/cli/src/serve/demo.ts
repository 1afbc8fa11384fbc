import { sendJsonRequest } from '../service-client.js'

const showRoom = 'morning-show'
const rooms = [
  { roomId: showRoom, roomName: 'The morning show', owner: 'anna', seatTemplate: 'VideoDynamicGrid9Seats' },
  { roomId: 'karaoke-night', roomName: 'Karaoke night', owner: 'ben', seatTemplate: 'Karaoke' },
  { roomId: 'cooking-class', roomName: 'Cooking class', owner: 'carla', seatTemplate: 'VideoLandscape4Seat' },
  { roomId: 'book-club', roomName: 'Book club', owner: 'anna', seatTemplate: 'AudioSalon' },
]

/**
 * Gives a fresh sandbox a handful of rooms with some life in them, and the ledger the broadcasts of two weeks; one that has rooms is left
 * as it is.
 * @returns a room to look at
 */
export const seedDemo = async (serviceUrl: string, sandboxUrl: string, apiKey: string | undefined): Promise<string> => {
  if (apiKey === undefined) {
    return showRoom
  }
  const found = (await (await sendJsonRequest(`${serviceUrl}/v1/rooms?limit=1`, apiKey)).json()) as { items?: unknown[] }
  if (found.items?.length !== 0) {
    return showRoom
  }

  const post = async (url: string, secret: string | undefined, method: string, body: object): Promise<void> => {
    await (await sendJsonRequest(url, secret, { method, body: JSON.stringify(body), headers: { Prefer: 'wait=3' } })).text()
  }
  const command = (method: string, path: string, body: object) => post(`${serviceUrl}/v1/rooms${path}`, apiKey, method, body)
  const act = (action: object) => post(`${sandboxUrl}/_sandbox/act`, undefined, 'POST', action)

  await Promise.all(rooms.map((room) => command('POST', '', { ...room, reason: 'demo' })))
  await command('PATCH', `/${showRoom}`, { notice: 'On air at seven', category: [1, 4], reason: 'demo' })
  await command('PUT', `/${showRoom}/owner`, { newOwner: 'ben', reason: 'anna is on holiday' })
  await act({ roomId: 'karaoke-night', account: 'ben', action: 'rename', roomName: 'Karaoke all night' })
  await act({ roomId: 'karaoke-night', account: 'ben', action: 'transferOwner', newOwner: 'carla' })
  await act({ roomId: 'cooking-class', account: 'dora', action: 'enter' })
  await act({ roomId: 'book-club', account: 'anna', action: 'dissolve' })
  // As past callbacks come into any ledger: so none of them counts as late.
  await post(`${serviceUrl}/v1/callbacks/import`, apiKey, 'POST', { lines: createDemoCallbacks(Date.now()) })
  return showRoom
}

/** Accounts with their minutes: the room is handed from one to the next. */
type Owners = Readonly<Record<string, number>>
type Totals = readonly [viewers: number, giftsSent: number, giftCoins: number, giftSenders: number, likes: number]

const names = { 'maya-live': 'Maya live', 'open-stage': 'Open stage', 'night-radio': 'Night radio' } as const

// Times are UTC. None is seven days ago: `npm start` shows the same last week at any hour.
const broadcasts: readonly (readonly [roomId: keyof typeof names, daysAgo: number, begin: string, Owners, Totals])[] = [
  ['maya-live', 13, '19:00', { maya: 118 }, [1204, 86, 4310, 31, 9120]],
  ['night-radio', 12, '22:30', { ben: 175 }, [342, 12, 480, 7, 1015]],
  ['maya-live', 11, '19:05', { maya: 96 }, [987, 61, 2950, 24, 7340]],
  ['open-stage', 10, '17:00', { dora: 62, ben: 45 }, [531, 40, 1720, 18, 2260]],
  ['maya-live', 9, '19:00', { maya: 141 }, [1530, 122, 6875, 47, 12480]],
  ['maya-live', 6, '19:00', { maya: 112 }, [1118, 74, 3640, 29, 8275]],
  ['night-radio', 5, '22:30', { ben: 165 }, [365, 15, 610, 9, 1190]],
  ['maya-live', 4, '19:10', { maya: 134 }, [1422, 98, 5205, 38, 10960]],
  ['open-stage', 3, '17:00', { dora: 50, maya: 40 }, [604, 52, 2135, 21, 2875]],
  ['maya-live', 2, '19:00', { maya: 94 }, [1061, 69, 3380, 26, 7810]],
]

const minuteMs = 60_000
const dayMs = 24 * 60 * minuteMs

/**
 * Callbacks of broadcasts in the two weeks before, as the vendor would have sent them.
 * @param now Unix milliseconds
 * @returns lines for `POST /v1/callbacks/import`
 */
export const createDemoCallbacks = (now: number): readonly string[] =>
  broadcasts.flatMap(([roomId, daysAgo, begin, owners, [viewers, giftsSent, giftCoins, giftSenders, likes]]) => {
    const midnight = now - (now % dayMs) - daysAgo * dayMs
    let time = midnight + Date.parse(`1970-01-01T${begin}Z`)
    const line = (command: string, account: string, fields: object): string =>
      JSON.stringify({
        body: { CallbackCommand: `Live.CallbackAfter${command}`, EventTime: time, Operator_Account: account, ...fields },
        receivedAt: new Date(time + 200).toISOString(),
        optPlatform: 'iOS',
      })
    let owner = Object.keys(owners)[0]!
    const RoomInfo = { RoomId: roomId, RoomName: names[roomId], RoomType: 'Live', Owner_Account: owner }
    const lines = [line('CreateRoom', owner, { RoomInfo })]
    for (const [next, minutes] of Object.entries(owners)) {
      const handover = { RoomId: roomId, OriginalOwner_Account: owner, CurrentOwner_Account: next }
      if (next !== owner) {
        lines.push(line('ChangeOwner', owner, handover))
      }
      owner = next
      time += minutes * minuteMs
    }
    const Statistic = {
      TotalViewers: viewers,
      TotalGiftsSent: giftsSent,
      TotalGiftCoins: giftCoins,
      TotalUniqueGiftSenders: giftSenders,
      TotalLikesReceived: likes,
    }
    return [...lines, line('DestroyRoom', owner, { RoomId: roomId, EventType: 'DestroyByUser', Statistic })]
  })
