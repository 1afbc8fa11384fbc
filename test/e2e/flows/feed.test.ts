import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { encryptCursor } from '#store'
import { decodeFeedCursor } from '#feed'
import { openSse, SseRejectedError, type SseMessage } from '../../support/clients/sse-client.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { eventually, type World } from '../../support/service/world.js'

let world: World
beforeAll(async () => {
  world = await createFlowWorld()
})
afterAll(() => world.close())

const baseTime = Date.now() - 3_600_000
const changeOwner = (roomId: string, n: number) =>
  world
    .callback({
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      EventTime: baseTime + n,
      RoomId: roomId,
      Operator_Account: 'anna',
      CurrentOwner_Account: `owner-${n}`,
    })
    .expect(200)
const getLastCursor = async (): Promise<string> => (await world.api('get', '/v1/events?after=now').expect(200)).body.cursor
const get = (query: string) => world.api('get', `/v1/events?${query}`)
const getOwners = (events: readonly { data: { to?: string } }[]): (string | undefined)[] => events.map(({ data }) => data.to)

describe('polling the feed', () => {
  it('returns a request and its outcome in the order they were stored, with a cursor for the next page', async () => {
    const cursor = await getLastCursor()
    await world.api('put', '/v1/rooms/feed-paged/owner').send({ newOwner: 'bob' })
    const { body } = await get(`after=${cursor}&roomId=feed-paged`)
    expect(body.events.map(({ type }: { type: string }) => type)).toEqual([
      'room-ledger.OwnerChangeRequested',
      'room-ledger.RequestRejected',
    ])
    expect(body.cursor).toBe(body.events[1].cursor)
    expect((await get(`after=${body.cursor}&roomId=feed-paged`)).body).toEqual({ events: [], cursor: body.cursor })
  })

  it('pages through out-of-order events in the order they were stored, even after a restart', async () => {
    const cursor = await getLastCursor()
    for (const n of [3, 1, 2, 0, 4]) {
      await changeOwner('feed-pages', n)
    }
    const first = (await get(`after=${cursor}&limit=2`)).body
    await world.restart()
    const second = (await get(`after=${first.cursor}&limit=2`)).body
    const third = (await get(`after=${second.cursor}&limit=2`)).body
    expect(getOwners([...first.events, ...second.events, ...third.events])).toEqual([3, 1, 2, 0, 4].map((n) => `owner-${n}`))
    expect(first.events[1].revision).toBe(1)
  })

  it("returns a client's own write immediately, even if the live subscription is behind", async () => {
    await get(`after=${await getLastCursor()}&wait=1&roomId=feed-nobody`)
    for (let n = 0; n < 20; n += 1) {
      const cursor = await getLastCursor()
      await changeOwner('feed-just-written', n)
      expect(getOwners((await get(`after=${cursor}&roomId=feed-just-written`)).body.events)).toEqual([`owner-${n}`])
    }
  })

  it('filters by type and room, and advances the cursor past other events', async () => {
    const cursor = await getLastCursor()
    await changeOwner('feed-types', 1)
    await world.api('put', '/v1/rooms/feed-types/owner').send({ newOwner: 'bob' })
    await changeOwner('feed-types-other', 2)
    const { body } = await get(`after=${cursor}&types=OwnerChanged,RoomCreated&roomId=feed-types`)
    expect(getOwners(body.events)).toEqual(['owner-1'])
    // On EventStoreDB, the service learns about the new end of the log with a short delay.
    await vi.waitFor(async () => {
      const emptyPage = (await get(`after=${cursor}&roomId=feed-types-nobody`)).body
      expect(emptyPage.events).toEqual([])
      expect((await get(`after=${emptyPage.cursor}&roomId=feed-types`)).body.events).not.toContainEqual(body.events[0])
    }, 60_000)
  })

  it('responds to a long poll with the next event, or with an empty page when the wait ends', async () => {
    const cursor = await getLastCursor()
    const longPoll = get(`after=${cursor}&wait=30&roomId=feed-wait`).then(({ body }) => body)
    await changeOwner('feed-wait-other', 1)
    await changeOwner('feed-wait', 2)
    expect(getOwners((await longPoll).events)).toEqual(['owner-2'])
    expect((await get(`after=${await getLastCursor()}&wait=1&roomId=feed-wait`)).body.events).toEqual([])
  })

  it('responds to a waiting long poll when the service stops', async () => {
    const longPoll = get(`after=${await getLastCursor()}&wait=30&roomId=feed-nobody`).then(({ status }) => status)
    // Once a later request has completed, the long poll must have reached the service.
    await getLastCursor()
    await world.restart()
    expect(await longPoll).toBe(200)
  })

  it.each([
    ['after=yesterday', 'after'],
    ['after=', 'after'],
    ['limit=0', 'limit'],
    ['limit=10000', 'limit'],
    ['limit=ten', 'limit'],
    ['wait=31', 'wait'],
    ['wait=-1', 'wait'],
    ['types=OwnerSwapped', 'types'],
    ['types=', 'types'],
    ['types=OwnerChanged,', 'types'],
    [`roomId=${'a'.repeat(49)}`, 'roomId'],
    ['since=2026-01-01', 'since'],
  ])('rejects %s and names the field', async (query, field) => {
    const { status, body } = await get(query)
    expect([status, body.type, Object.keys(body.errors)]).toEqual([400, '/problems/invalid-request', [field]])
  })

  it('returns distinct 409 errors for a cursor from another ledger and a cursor to a missing event', async () => {
    await changeOwner('feed-cursors', 1)
    const { roomId, recordedAt } = decodeFeedCursor(await getLastCursor())!
    const foreignCursor = '1774546156000_12-sDQ9VwSYRQ7exoV-SJ8woxtT7KiZUCXrS74IH6IgqPfA'
    const legacyForeignCursor = Buffer.from(`00000000000000000@${roomId}`).toString('base64url')
    // On EventStoreDB, an unknown cursor from the last minute gets 503.
    const cursorBeyondEnd = encryptCursor(`${recordedAt - 61_000}.900000@${roomId}`)
    for (const cursor of [foreignCursor, legacyForeignCursor]) {
      expect(await get(`after=${cursor}`)).toMatchObject({ status: 409, body: { type: '/problems/cursor-of-another-ledger' } })
    }
    expect(await get(`after=${cursorBeyondEnd}`)).toMatchObject({ status: 409, body: { type: '/problems/cursor-not-in-ledger' } })
  })
})

describe('streaming the feed', () => {
  const getHeaders = () => ({ Authorization: `Bearer ${world.secret}` })
  const open = (query: string, messages: SseMessage[], lastEventId?: string) =>
    openSse(`${world.url}/v1/events/stream?${query}`, {
      headers: getHeaders(),
      lastEventId,
      onMessage: (message) => messages.push(message),
    })
  const parseOwners = (messages: readonly SseMessage[]) => getOwners(messages.map(({ data }) => JSON.parse(data)))

  it('sends past and new events, each with its cursor and type', async () => {
    const cursor = await getLastCursor()
    await changeOwner('feed-live', 1)
    const messages: SseMessage[] = []
    const connection = await open(`after=${cursor}&roomId=feed-live`, messages)
    await eventually(() => messages.length === 1)
    await changeOwner('feed-live-other', 2)
    await changeOwner('feed-live', 3)
    await eventually(() => messages.length === 2)
    connection.disconnect()
    expect(parseOwners(messages)).toEqual(['owner-1', 'owner-3'])
    expect(messages[0]).toMatchObject({ id: JSON.parse(messages[0]!.data).cursor, event: 'room-ledger.OwnerChanged' })
    expect((await get(`after=${messages[0]!.id}&roomId=feed-live`)).body.events).toEqual([JSON.parse(messages[1]!.data)])
  })

  it('resumes after Last-Event-ID, regardless of the after parameter', async () => {
    const cursor = await getLastCursor()
    for (const n of [1, 2, 3]) {
      await changeOwner('feed-resumed', n)
    }
    const before: SseMessage[] = []
    const connection = await open(`after=${cursor}`, before)
    await eventually(() => before.length === 3)
    connection.disconnect()
    const after: SseMessage[] = []
    await world.restart()
    await changeOwner('feed-resumed', 4)
    const resumedConnection = await open(`after=start`, after, before[1]!.id)
    await eventually(() => after.length === 2)
    resumedConnection.disconnect()
    expect(parseOwners(after)).toEqual(['owner-3', 'owner-4'])
  })

  it('ends all streams at shutdown without waiting for the subscribers', async () => {
    const countEndedByService = async () =>
      Number(/^room_ledger_feed_streams_total\{end="service"\} (\d+)$/m.exec((await world.anonymous.get('/metrics')).text)?.[1] ?? 0)
    const countBefore = await countEndedByService()
    const connections = await Promise.all(Array.from({ length: 20 }, () => open('after=now', [])))
    await world.restart()
    await Promise.all(connections.map(({ ended }) => ended))
    // A service that waited would finally cut the connections, which counts as another reason. The counter belongs to the process.
    expect(await countEndedByService()).toBeGreaterThanOrEqual(countBefore + 20)
  })

  it('returns an error instead of opening a stream when the cursor or filter is invalid', async () => {
    const getRejection = (query: string, lastEventId?: string) =>
      open(query, [], lastEventId).then(
        () => undefined,
        (error: SseRejectedError) => [error.status, Object.keys(JSON.parse(error.body).errors)],
      )
    expect(await getRejection('after=yesterday')).toEqual([400, ['after']])
    expect(await getRejection('', 'yesterday')).toEqual([400, ['Last-Event-ID']])
    expect(await getRejection('types=OwnerSwapped')).toEqual([400, ['types']])
    expect(await getRejection('limit=5')).toEqual([400, ['limit']])
    expect(await getRejection('wait=5')).toEqual([400, ['wait']])
  })

  it('lets a web page on an allowed CORS origin read the stream', async () => {
    await world.restart({ CORS_ORIGINS: 'https://dashboard.example.org' })
    const abortController = new AbortController()
    const response = await fetch(`${world.url}/v1/events/stream?after=now`, {
      headers: { ...getHeaders(), Origin: 'https://dashboard.example.org' },
      signal: abortController.signal,
    })
    expect(Object.fromEntries(response.headers)).toMatchObject({
      'access-control-allow-origin': 'https://dashboard.example.org',
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store, no-transform',
      'x-content-type-options': 'nosniff',
    })
    abortController.abort()
  })
})
