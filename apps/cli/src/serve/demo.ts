import { retryRequest } from '../common/retry.js'
import { sendJsonRequest } from '../common/service-client.js'
import { createDemoCallbacks } from './demo-broadcasts.js'
import { createDemoMonth } from './demo-month.js'

/** The most lines that one import request accepts. */
const importBatchSize = 500

const maxAttempts = 6

/** A server that has just started may be unavailable for a moment. Each request of the demo is safe to repeat after a 503. */
const send: typeof sendJsonRequest = (...request) =>
  retryRequest(
    () => sendJsonRequest(...request),
    ({ status }) => (status === 503 ? 0 : undefined),
    maxAttempts,
  )

/** The README transfers this room too. The audit tutorial expects the other rooms to be unchanged. */
const exampleRoomId = 'karaoke-night'
const rooms = [
  { roomId: 'morning-show', roomName: 'The morning show', owner: 'anna', seatTemplate: 'VideoDynamicGrid9Seats' },
  { roomId: 'karaoke-night', roomName: 'Karaoke night', owner: 'ben', seatTemplate: 'Karaoke' },
  { roomId: 'cooking-class', roomName: 'Cooking class', owner: 'carla', seatTemplate: 'VideoLandscape4Seat' },
  { roomId: 'book-club', roomName: 'Book club', owner: 'anna', seatTemplate: 'AudioSalon' },
]

/**
 * Seeds a new sandbox with a few rooms and some activity, and imports a month of past broadcasts. Does nothing if the ledger already has
 * rooms, or if no API key is available.
 * @returns the ID of a room to use in examples
 */
export const seedDemo = async (serviceUrl: string, sandboxUrl: string, apiKey: string | undefined): Promise<string> => {
  if (apiKey === undefined) {
    return exampleRoomId
  }
  // Read the feed, because the list of rooms is also empty while the index is being rebuilt.
  const firstPage = (await (await send(`${serviceUrl}/v1/events?limit=1`, apiKey)).json()) as { events?: unknown[] }
  if (firstPage.events?.length !== 0) {
    return exampleRoomId
  }

  const sendAndDrain = async (url: string, secret: string | undefined, method: string, body?: object, headers = {}): Promise<void> => {
    await (await send(url, secret, { method, body: JSON.stringify(body), headers: { Prefer: 'wait=10', ...headers } })).text()
  }
  const sendCommand = (method: string, path: string, body: object) => sendAndDrain(`${serviceUrl}/v1/rooms${path}`, apiKey, method, body)
  const moderate = (method: string, path: string, body?: object) =>
    sendAndDrain(`${serviceUrl}/v1/rooms${path}`, apiKey, method, body, { 'On-Behalf-Of': 'moderator-mia' })
  const simulateClient = (action: object) => sendAndDrain(`${sandboxUrl}/_sandbox/act`, undefined, 'POST', action)

  await Promise.all(rooms.map((room) => sendCommand('POST', '', { ...room, reason: 'demo' })))
  await sendCommand('PATCH', '/morning-show', { category: [1, 4], reason: 'demo' })
  await sendCommand('PUT', '/morning-show/owner', { newOwner: 'ben', reason: 'anna is on holiday' })
  await simulateClient({ roomId: 'karaoke-night', account: 'ben', action: 'rename', roomName: 'Karaoke all night' })
  await simulateClient({ roomId: 'karaoke-night', account: 'ben', action: 'transferOwner', newOwner: 'carla' })
  await simulateClient({ roomId: 'cooking-class', account: 'dora', action: 'enter' })
  for (const account of ['ben', 'dora']) {
    await simulateClient({ roomId: 'morning-show', account, action: 'enter' })
    await simulateClient({ roomId: 'morning-show', account, action: 'takeSeat' })
  }
  await simulateClient({ roomId: 'book-club', account: 'anna', action: 'dissolve' })
  await simulateClient({ roomId: 'lucky-draw', account: 'prize_king', action: 'create', roomName: 'Send a gift, win a phone' })
  await moderate('PATCH', '/lucky-draw', { roomName: 'Lucky draw', reason: 'Ticket MOD-2041: the title promises prizes for gifts' })
  await moderate('DELETE', `/lucky-draw?reason=${encodeURIComponent('Ticket MOD-2042: gambling on stream, after a warning')}`)
  // Use the import endpoint instead of the callback endpoint, so that these past callbacks are not counted as late deliveries.
  const now = Date.now()
  const lines = [...createDemoCallbacks(now), ...createDemoMonth(now)]
  for (let start = 0; start < lines.length; start += importBatchSize) {
    await sendAndDrain(`${serviceUrl}/v1/callbacks/import`, apiKey, 'POST', { lines: lines.slice(start, start + importBatchSize) })
  }
  return exampleRoomId
}
