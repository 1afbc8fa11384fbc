import { sendJsonRequest } from '../service-client.js'

const exampleRoomId = 'morning-show'
const rooms = [
  { roomId: exampleRoomId, roomName: 'The morning show', owner: 'anna', seatTemplate: 'VideoDynamicGrid9Seats' },
  { roomId: 'karaoke-night', roomName: 'Karaoke night', owner: 'ben', seatTemplate: 'Karaoke' },
  { roomId: 'cooking-class', roomName: 'Cooking class', owner: 'carla', seatTemplate: 'VideoLandscape4Seat' },
  { roomId: 'book-club', roomName: 'Book club', owner: 'anna', seatTemplate: 'AudioSalon' },
]

/**
 * Seeds a new sandbox with a few rooms and some activity, and imports two weeks of past broadcasts. Does nothing if the ledger already
 * has rooms or no API key is available.
 * @returns the ID of a room to use in examples
 */
export const seedDemo = async (serviceUrl: string, sandboxUrl: string, apiKey: string | undefined): Promise<string> => {
  if (apiKey === undefined) {
    return exampleRoomId
  }
  const firstPage = (await (await sendJsonRequest(`${serviceUrl}/v1/rooms?limit=1`, apiKey)).json()) as { items?: unknown[] }
  if (firstPage.items?.length !== 0) {
    return exampleRoomId
  }

  const sendAndDrain = async (url: string, secret: string | undefined, method: string, body: object): Promise<void> => {
    await (await sendJsonRequest(url, secret, { method, body: JSON.stringify(body), headers: { Prefer: 'wait=3' } })).text()
  }
  const sendCommand = (method: string, path: string, body: object) => sendAndDrain(`${serviceUrl}/v1/rooms${path}`, apiKey, method, body)
  const simulateClient = (action: object) => sendAndDrain(`${sandboxUrl}/_sandbox/act`, undefined, 'POST', action)

  await Promise.all(rooms.map((room) => sendCommand('POST', '', { ...room, reason: 'demo' })))
  await sendCommand('PATCH', `/${exampleRoomId}`, { notice: 'On air at seven', category: [1, 4], reason: 'demo' })
  await sendCommand('PUT', `/${exampleRoomId}/owner`, { newOwner: 'ben', reason: 'anna is on holiday' })
  await simulateClient({ roomId: 'karaoke-night', account: 'ben', action: 'rename', roomName: 'Karaoke all night' })
  await simulateClient({ roomId: 'karaoke-night', account: 'ben', action: 'transferOwner', newOwner: 'carla' })
  await simulateClient({ roomId: 'cooking-class', account: 'dora', action: 'enter' })
  await simulateClient({ roomId: 'book-club', account: 'anna', action: 'dissolve' })
  // Use the import endpoint instead of the callback endpoint, so that these past callbacks are not counted as late deliveries.
  await sendAndDrain(`${serviceUrl}/v1/callbacks/import`, apiKey, 'POST', { lines: createDemoCallbacks(Date.now()) })
  return exampleRoomId
}

/** The owners of a broadcast in order, each with the number of minutes that they owned the room. */
type Owners = Readonly<Record<string, number>>
type Totals = readonly [viewers: number, giftsSent: number, giftCoins: number, giftSenders: number, likes: number]

const roomNames = { 'maya-live': 'Maya live', 'open-stage': 'Open stage', 'night-radio': 'Night radio' } as const

// Times are UTC. No broadcast is exactly seven days old, so the totals for the last seven days are the same at any time of day.
const broadcasts: readonly (readonly [roomId: keyof typeof roomNames, daysAgo: number, startTime: string, Owners, Totals])[] = [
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
 * Builds the callbacks that the vendor would have sent for the demo broadcasts of the past two weeks.
 * @param now Unix milliseconds
 * @returns lines for `POST /v1/callbacks/import`
 */
export const createDemoCallbacks = (now: number): readonly string[] =>
  broadcasts.flatMap(([roomId, daysAgo, startTime, owners, [viewers, giftsSent, giftCoins, giftSenders, likes]]) => {
    const midnight = now - (now % dayMs) - daysAgo * dayMs
    let time = midnight + Date.parse(`1970-01-01T${startTime}Z`)
    const toImportLine = (command: string, account: string, fields: object): string =>
      JSON.stringify({
        body: { CallbackCommand: `Live.CallbackAfter${command}`, EventTime: time, Operator_Account: account, ...fields },
        receivedAt: new Date(time + 200).toISOString(),
        optPlatform: 'iOS',
      })
    let owner = Object.keys(owners)[0]!
    const RoomInfo = { RoomId: roomId, RoomName: roomNames[roomId], RoomType: 'Live', Owner_Account: owner }
    const lines = [toImportLine('CreateRoom', owner, { RoomInfo })]
    for (const [nextOwner, minutes] of Object.entries(owners)) {
      const handover = { RoomId: roomId, OriginalOwner_Account: owner, CurrentOwner_Account: nextOwner }
      if (nextOwner !== owner) {
        lines.push(toImportLine('ChangeOwner', owner, handover))
      }
      owner = nextOwner
      time += minutes * minuteMs
    }
    const Statistic = {
      TotalViewers: viewers,
      TotalGiftsSent: giftsSent,
      TotalGiftCoins: giftCoins,
      TotalUniqueGiftSenders: giftSenders,
      TotalLikesReceived: likes,
    }
    return [...lines, toImportLine('DestroyRoom', owner, { RoomId: roomId, EventType: 'DestroyByUser', Statistic })]
  })
