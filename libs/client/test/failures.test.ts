import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createLedgerClient, LedgerConnectionError } from '#client'

type Step = (request: Request) => Promise<Response>

const respondWithPage =
  (cursor: string, ...ids: string[]): Step =>
  async () =>
    Response.json({ events: ids.map((id) => ({ id })), cursor })
const respondWithStatus =
  (code: number, headers = {}): Step =>
  async () =>
    new Response('<h1>Error</h1>', { status: code, headers })
const networkFailure: Step = () => Promise.reject(new TypeError('fetch failed'))
const truncatedBody: Step = async () => new Response('{"events":[', { headers: { 'Content-Type': 'application/json' } })
const noResponse: Step = ({ signal }) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))

/** Creates a client whose requests get the given results, in order. */
const createScriptedClient = (...steps: Step[]) => {
  const requests: Request[] = []
  const fetch: Step = (request) => steps[requests.push(request) - 1]!(request)
  const sentValues = (name: string) => requests.map(({ url }) => new URL(url).searchParams.get(name))
  return { ledger: createLedgerClient({ url: 'https://example.org/ledger/', apiKey: 'key', fetch }), requests, sentValues }
}

describe('a client method', () => {
  it('preserves the path prefix of the base URL and sends the API key', async () => {
    const { ledger, requests } = createScriptedClient(respondWithPage('c'))

    await ledger.listEvents()

    expect([requests[0]!.url, requests[0]!.headers.get('Authorization')]).toEqual(['https://example.org/ledger/v1/events', 'Bearer key'])
  })

  it.each([
    [429, { operationId: 'op' }, true],
    [503, {}, true],
    [502, { operationId: 'op' }, false],
    [409, {}, false],
  ])('says whether the status %i with %o is worth a retry with the same key', async (status, fields, isRetryable) => {
    const { ledger } = createScriptedClient(async () => Response.json({ type: '/problems/x', detail: '', ...fields }, { status }))

    await expect(ledger.destroyRoom({ roomId: 'live-42' })).rejects.toMatchObject({ status, isRetryable })
  })

  it("returns a room's ETag, or its revision if a proxy removed the header", async () => {
    const room = { roomId: 'live-42', revision: 4 }
    const { ledger } = createScriptedClient(
      async () => Response.json(room, { headers: { ETag: '"4.p1a2b"' } }),
      async () => Response.json(room),
    )

    expect(await ledger.getRoomWithEtag({ roomId: 'live-42' })).toEqual({ room, etag: '"4.p1a2b"' })
    expect(await ledger.getRoomWithEtag({ roomId: 'live-42' })).toEqual({ room, etag: '"4"' })
    await expect(ledger.getRoomWithEtag({ roomId: 'live-42', at: 1 })).rejects.toThrow('Only the current room')
  })

  it('sends headers that are passed as a Headers object', async () => {
    const { ledger, requests } = createScriptedClient(respondWithPage('c'))

    await ledger.destroyRoom({ roomId: 'live-42' }, { headers: new Headers({ 'Idempotency-Key': 'once' }) })

    expect([requests[0]!.headers.get('Idempotency-Key'), requests[0]!.headers.get('Authorization')]).toEqual(['once', 'Bearer key'])
  })

  it('sends an array as a comma-separated list, a Date as RFC 3339, and Unix milliseconds unchanged', async () => {
    const { ledger, requests } = createScriptedClient(respondWithPage('c'))
    const from = Date.UTC(2026, 2, 1)

    await ledger.getRoomHistory({ roomId: 'live-42', types: ['RoomCreated', 'OwnerChanged'], from, to: new Date(from + 1) })

    expect([...new URL(requests[0]!.url).searchParams]).toEqual([
      ['types', 'RoomCreated,OwnerChanged'],
      ['from', '1772323200000'],
      ['to', '2026-03-01T00:00:00.001Z'],
    ])
  })

  it('reports the HTTP status when a proxy responds with an error page', async () => {
    const { ledger } = createScriptedClient(respondWithStatus(502, { 'Retry-After': '3' }))

    await expect(ledger.listRooms()).rejects.toMatchObject({ status: 502, type: 'about:blank', problem: undefined, retryAfterSeconds: 3 })
  })

  it.each([
    ['a network failure', networkFailure],
    ['a truncated response', truncatedBody],
  ])('does not retry a command after %s', async (_name, step) => {
    const { ledger, requests } = createScriptedClient(step)

    await expect(ledger.destroyRoom({ roomId: 'live-42' })).rejects.toBeInstanceOf(LedgerConnectionError)
    expect(requests).toHaveLength(1)
  })

  it.each([
    Object.assign(new Error('Dynamic server usage'), { digest: 'DYNAMIC_SERVER_USAGE' }),
    new TypeError('token is undefined'),
    'text',
  ])("passes on %s from the caller's own fetch unchanged", async (thrown) => {
    await expect(createScriptedClient(() => Promise.reject(thrown)).ledger.listRooms()).rejects.toBe(thrown)
  })

  it.each(['', '.', '..', undefined])(
    'rejects the path parameter %j, which would send the request to a different route',
    async (roomId) => {
      await expect(createScriptedClient().ledger.getRoom({ roomId: roomId! })).rejects.toThrow('roomId is required')
    },
  )
})

describe('paginate', () => {
  it('throws a helpful error if its first argument is not the name of a list method', async () => {
    const { ledger } = createScriptedClient()

    await expect(ledger.paginate('listRoom' as 'listRooms').next()).rejects.toThrow(
      "must be the name of a list method, such as 'listRooms'",
    )
  })
})

describe('creating a client', () => {
  it.each(['localhost:3000', undefined])('rejects the URL %j', (url) => {
    expect(() => createLedgerClient({ url: url! })).toThrow('url must start with http')
  })

  it('rejects a malformed API key without including it in the error message', () => {
    expect(() => createLedgerClient({ url: 'https://example.org', apiKey: 'top\nsecret' })).toThrow(/^apiKey must(?!.*secret)/s)
  })
})

describe('followEvents', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
  afterEach(() => void vi.useRealTimers())

  it('resumes from the last cursor after a temporary failure, and throws on a permanent failure', async () => {
    const failures = [networkFailure, respondWithStatus(502), respondWithStatus(429), truncatedBody, noResponse]
    const { ledger, sentValues } = createScriptedClient(
      respondWithPage('c0'),
      ...failures,
      respondWithPage('c2', 'a', 'b'),
      respondWithStatus(401),
    )
    const onRetry = vi.fn<() => void>()
    const ids: string[] = []

    const outcome = Array.fromAsync(ledger.followEvents({ after: 'now', onRetry }), ({ id }) => ids.push(id)).catch((error) => error)
    await vi.advanceTimersByTimeAsync(120_000)

    expect(await outcome).toMatchObject({ status: 401 })
    expect(ids).toEqual(['a', 'b'])
    expect(sentValues('after')).toEqual(['now', 'c0', 'c0', 'c0', 'c0', 'c0', 'c0', 'c2'])
    expect(sentValues('wait').slice(0, 2)).toEqual(['0', '25'])
    expect(onRetry).toHaveBeenCalledTimes(failures.length)
  })

  it('waits for the Retry-After delay before retrying', async () => {
    const { ledger, requests } = createScriptedClient(respondWithStatus(503, { 'Retry-After': '30' }), respondWithPage('c1', 'a'))

    const firstEvent = ledger.followEvents().next()
    await vi.advanceTimersByTimeAsync(29_000)
    expect(requests).toHaveLength(1)
    await vi.advanceTimersByTimeAsync(2_000)

    expect((await firstEvent).value).toEqual({ id: 'a' })
  })

  it.each([
    ['a request', noResponse],
    ['a retry delay', respondWithStatus(503, { 'Retry-After': '30' })],
  ])('stops cleanly and leaves no timer running when it is aborted during %s', async (_name, step) => {
    const controller = new AbortController()
    const firstEvent = createScriptedClient(step).ledger.followEvents({ signal: controller.signal }).next()
    await vi.advanceTimersByTimeAsync(1_000)

    controller.abort()

    expect(await firstEvent).toEqual({ done: true, value: undefined })
    expect(vi.getTimerCount()).toBe(0)
  })
})
