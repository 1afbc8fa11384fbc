import { randomUUID } from 'node:crypto'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { writeKeysFile } from '../../support/service/keys-file.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { engineUnderTest, realServerUrl } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const stream = 'auditAccess'
const path = '/v1/audit/access-log'

interface AccessItem {
  readonly call: string
  readonly by: { readonly id: string }
  readonly status: number | null
}

describe('the access log', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  /** Sends a request with a unique request ID, and returns the response and the entries recorded for that ID. */
  const sendAndReadEntries = async (sendRequest: (requestId: string) => PromiseLike<{ status: number }>) => {
    const requestId = randomUUID()
    const { status } = await sendRequest(requestId)
    const events = (await world.store.events(stream)).filter(({ data }) => data['requestId'] === requestId)
    return { requestId, status, events }
  }
  const get = (url: string) => (requestId: string) => world.api('get', url).set('X-Request-Id', requestId)

  it('records an audit request in a separate stream, with its requester, call, filter, time, and request ID', async () => {
    const { requestId, status, events } = await sendAndReadEntries((id) => get(`${path}?limit=3`)(id).set('On-Behalf-Of', 'Erika M.'))
    expect(status).toBe(200)
    expect(events).toEqual([
      {
        id: expect.stringMatching(/^[0-9a-f-]{36}$/),
        stream,
        revision: expect.any(Number),
        position: expect.anything(),
        type: 'AuditAccessed',
        data: {
          requestId,
          requestedBy: { kind: 'apiKey', id: 'all', onBehalfOf: 'Erika M.' },
          method: 'GET',
          route: path,
          path,
          query: { limit: '3' },
          status: 200,
        },
        metadata: {
          schema: 1,
          occurredAt: events[0]!.metadata['recordedAt'],
          recordedAt: expect.stringMatching(/Z$/),
          source: 'command',
          timeSource: 'received',
          salt: expect.stringMatching(/^[A-Za-z0-9+/]{43}=$/),
          actor: { kind: 'apiClient', id: 'all' },
          sdkAppId: expect.any(Number),
        },
      },
    ])
  })

  it('lists requests newest first with paging, and omits the current request from its own response', async () => {
    const ids = Array.from({ length: 5 }, () => randomUUID())
    for (const id of ids) {
      await get('/v1/projections')(id).expect(200)
    }
    const previousRequestId = randomUUID()
    await get(`${path}?limit=1`)(previousRequestId).expect(200)
    const first = (await world.api('get', `${path}?limit=2`).expect(200)).body
    expect(first.items.map(({ requestId }: { requestId: string }) => requestId)).toEqual([previousRequestId, ids[4]])
    const listedIds: string[] = first.items.map(({ requestId }: { requestId: string }) => requestId)
    let cursor = first.nextCursor
    for (let page = 0; page < 2; page += 1) {
      const { items, nextCursor } = (await world.api('get', `${path}?limit=2&cursor=${cursor}`).expect(200)).body
      listedIds.push(...items.map(({ requestId }: { requestId: string }) => requestId))
      cursor = nextCursor
    }
    expect(listedIds).toEqual([previousRequestId, ...ids.toReversed()])
    expect(first.items[1]).toEqual({
      at: expect.stringMatching(/Z$/),
      by: { kind: 'apiKey', id: 'all' },
      call: 'GET /v1/projections',
      path: '/v1/projections',
      filter: {},
      status: 200,
      requestId: ids[4],
      eventId: expect.stringMatching(/^[0-9a-f-]{36}$/),
      cut: false,
      // Release 9db1f1e used these field names.
      recordedAt: first.items[1].at,
      requestedBy: { kind: 'apiKey', id: 'all' },
      method: 'GET',
      route: '/v1/projections',
      query: {},
    })
  })

  it('lists only entries that match all filters, including rejected requests', async () => {
    const from = new Date().toISOString()
    await steps.create('asked/about').set('Prefer', 'wait=10').expect(200)
    await steps.reconcile('asked/about').set('On-Behalf-Of', 'Erika M.').expect(200)
    await world.reader('get', '/v1/audit/anomalies?roomId=asked%2Fabout').expect(403)
    await world.api('get', '/v1/audit/anomalies?roomId=asked%2Fabout').expect(200)
    const list = async (filter: object) => {
      const { items } = (
        await world
          .api('get', path)
          .query({ from, ...filter })
          .expect(200)
      ).body
      return items.map(({ call, by, status }: AccessItem) => [call, by.id, status])
    }
    const reconcileEntry = ['POST /v1/rooms/{roomId}/reconcile', 'all', null]
    const rejectedEntry = ['GET /v1/audit/anomalies', 'reader', 403]
    expect(await list({ roomId: 'asked/about' })).toEqual([['GET /v1/audit/anomalies', 'all', 200], rejectedEntry, reconcileEntry])
    expect(await list({ by: 'reader' })).toEqual([rejectedEntry])
    expect(await list({ onBehalfOf: 'Erika M.' })).toEqual([reconcileEntry])
    expect(await list({ onBehalfOf: 'Erika M.', by: 'reader' })).toEqual([])
    expect(await list({ by: 'reader', from: undefined, to: from })).not.toContainEqual(rejectedEntry)
  })

  it('exports all matching entries as CSV that is safe to open in a spreadsheet', async () => {
    await world.api('get', '/v1/projections').set('On-Behalf-Of', '=1+1').expect(200)
    const { text, headers } = await world.api('get', `${path}?format=csv&onBehalfOf=${encodeURIComponent('=1+1')}`).expect(200)
    expect(headers['content-type']).toMatch(/^text\/csv; charset=utf-8/)
    expect(headers['content-disposition']).toBe('attachment; filename="room-ledger-access-log.csv"')
    const [header, line, end, ...extraLines] = text.split('\r\n')
    expect([header, end, extraLines]).toEqual(['at,by,byKind,onBehalfOf,call,path,filter,status,requestId,eventId,cut,byName', '', []])
    expect(line).toMatch(/^\S+Z,all,apiKey,'=1\+1,GET \/v1\/projections,\/v1\/projections,\{\},200,\S+,[0-9a-f-]{36},false,$/)
    const limitedExport = await world.api('get', `${path}?format=csv&limit=2`).expect(200)
    expect(limitedExport.text.split('\r\n')).toHaveLength(4)
  })

  it('records repeated and concurrent requests as separate entries', async () => {
    const { events } = await sendAndReadEntries(async (id) => {
      const responses = await Promise.all([1, 2, 3, 4, 5].map(() => get('/v1/quarantine')(id)))
      return responses[0]!
    })
    expect(events).toHaveLength(5)
    expect(new Set(events.map(({ id }) => id)).size).toBe(5)
  })

  it.each([
    ['an invalid limit', `${path}?limit=0`, 400],
    ['an unknown parameter', `${path}?nonsense=1`, 400],
    ['an invalid cursor', `${path}?cursor=none`, 400],
    ['a cursor combined with format=csv', `${path}?format=csv&cursor=WzFd`, 400],
    ['a reversed time range', `${path}?from=2026-01-02T00:00:00Z&to=2026-01-01T00:00:00Z`, 400],
    ['a replay of a nonexistent callback', '/v1/quarantine/0e8e1f0e-0000-4000-8000-000000000000/replay', 404],
  ])('rejects %s and still records the request', async (_, url, expected) => {
    const method = url.endsWith('replay') ? 'post' : 'get'
    const { status, events } = await sendAndReadEntries((id) => world.api(method, url).set('X-Request-Id', id))
    expect([status, events.map(({ data }) => data['status'])]).toEqual([expected, [method === 'get' ? expected : undefined]])
  })

  it('records a request whose credential lacks the required scope, but not a request with a missing or invalid credential', async () => {
    const anonymous = await sendAndReadEntries((id) => world.anonymous.get(path).set('X-Request-Id', id))
    const wrongKey = await sendAndReadEntries((id) =>
      world.anonymous.get(path).set('X-Request-Id', id).set('Authorization', 'Bearer wrong'),
    )
    const reader = await sendAndReadEntries((id) => world.reader('get', path).set('X-Request-Id', id))
    expect([anonymous, wrongKey, reader].map(({ status, events }) => [status, events.length])).toEqual([
      [401, 0],
      [401, 0],
      [403, 1],
    ])
    expect(reader.events[0]!.data).toMatchObject({ status: 403, requestedBy: { kind: 'apiKey', id: 'reader' }, path })
  })

  it('records at most 100 rejected requests per minute for one credential', async () => {
    const { events } = await sendAndReadEntries(async (id) => {
      const responses = await Promise.all(Array.from({ length: 120 }, () => world.reader('get', path).set('X-Request-Id', id)))
      expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([403]))
      return responses[0]!
    })
    // Rejected requests from earlier tests count toward the same limit.
    expect(events.length).toBeGreaterThan(50)
    expect(events.length).toBeLessThanOrEqual(100)
  })

  it('does not record requests to endpoints that need neither the audit:read nor the admin scope', async () => {
    for (const url of ['/v1/rooms', '/v1/events', '/v1/consumers', '/metrics', '/health/ready']) {
      expect((await sendAndReadEntries(get(url))).events).toEqual([])
    }
  })

  it('does not store a secret that was sent in the wrong place', async () => {
    const { events, status } = await sendAndReadEntries(get(`${path}?access_token=${world.secret}&limit=5${world.secret}&cursor=x`))
    expect(status).toBe(400)
    expect(events[0]!.data['query']).toEqual({ access_token: '[redacted]', limit: '[redacted]', cursor: 'x' })
    expect(JSON.stringify(events.map(({ data, metadata }) => [data, metadata]))).not.toContain(world.secret)
  })

  it('truncates a very long query string and marks the entry as truncated', async () => {
    const { events } = await sendAndReadEntries(get(`${path}?cursor=${'x'.repeat(9000)}`))
    expect(events[0]!.data).toMatchObject({ cut: true, query: { cursor: 'x'.repeat(500) } })
    const { items } = (await world.api('get', `${path}?limit=1`)).body
    expect(items[0]).toMatchObject({ cut: true })
  })

  it('records an admin action with its room ID, but adds no event to the room or its feed', async () => {
    await steps.create('looked-into').set('Prefer', 'wait=10').expect(200)
    // The first reconciliation check records the fields that no callback reports.
    await steps.reconcile('looked-into').expect(200)
    const before = (await world.store.events('room-looked-into')).length
    const { events, status } = await sendAndReadEntries((id) => steps.reconcile('looked-into').set('X-Request-Id', id))
    expect([status, events.map(({ data }) => data['path'])]).toEqual([200, ['/v1/rooms/looked-into/reconcile']])
    expect(events[0]!.data).toMatchObject({ method: 'POST', route: '/v1/rooms/{roomId}/reconcile' })
    expect((await world.store.events('room-looked-into')).length).toBe(before)
    const feed = (await world.api('get', '/v1/events?limit=500').expect(200)).body.events
    expect(feed.filter(({ type }: { type: string }) => type.includes('AuditAccessed'))).toEqual([])
  })

  it('does not make the projections or the room index appear to lag after audit requests', async () => {
    for (let i = 0; i < 20; i += 1) {
      await world.api('get', path).expect(200)
    }
    const { items } = await eventually(
      async () => (await world.api('get', '/v1/projections')).body,
      (body) => body.items.every(({ lag }: { lag: number }) => lag === 0),
    )
    expect(items.length).toBeGreaterThan(0)
    expect((await world.anonymous.get('/health/ready')).status).toBe(200)
    expect((await world.api('get', '/v1/quarantine')).body.items).not.toContainEqual(
      expect.objectContaining({ command: expect.anything(), why: undefined }),
    )
  })

  it('keeps its entries and adds new ones after a restart', async () => {
    const { requestId } = await sendAndReadEntries(get('/v1/projections'))
    await world.restart()
    const { items } = (await world.api('get', `${path}?limit=1`).expect(200)).body
    expect(items[0]).toMatchObject({ requestId })
  })

  it('does not log metrics scrapes, even when they require a scope', async () => {
    const file = await writeKeysFile(world.directory, {
      scraper: ['admin'],
      [world.secret]: ['rooms:read', 'rooms:command', 'audit:read', 'admin'],
    })
    await world.restart({ METRICS_SCOPE: 'admin', API_KEYS_FILE: file })
    const scrape = await sendAndReadEntries((id) =>
      world.anonymous.get('/metrics').set('Authorization', 'Bearer scraper').set('X-Request-Id', id),
    )
    expect([scrape.status, scrape.events.length]).toEqual([200, 0])
    await world.restart()
  })
})

// The tests cannot make a real server unavailable.
describe.runIf(realServerUrl === undefined || engineUnderTest !== 'eventstoredb')('the service, while the store rejects writes', () => {
  it('responds to admin requests with 503 until the store recovers, and does not call the vendor or return data', async () => {
    const world = await createWorld()
    const steps = createRoomSteps(world)
    try {
      await steps.create('not-looked-into').set('Prefer', 'wait=10').expect(200)
      const countVendorReads = async () => {
        const { text } = await world.anonymous.get('/metrics')
        return Number(/^room_ledger_vendor_calls_total\{api="get_room_info",outcome="ok"\} (\d+)/m.exec(text)?.[1] ?? 0)
      }
      const before = await countVendorReads()
      const release = await makeStoreUnavailable(world)
      const { status, body, headers } = await steps.reconcile('not-looked-into')
      expect([status, body.type, headers['retry-after']]).toEqual([503, '/problems/store-unavailable', expect.any(String)])
      expect(await countVendorReads()).toBe(before)
      const keysResponse = await world.api('get', '/v1/keys')
      expect([keysResponse.status, keysResponse.body.type, keysResponse.body.items]).toEqual([
        503,
        '/problems/store-unavailable',
        undefined,
      ])
      if (!release) {
        return
      }
      release()
      expect((await steps.reconcile('not-looked-into')).status).toBe(200)
      expect(await countVendorReads()).toBe(before + 1)
    } finally {
      await world.close()
    }
  })

  /** @returns A function that makes the store available again, if that is possible. */
  const makeStoreUnavailable = async (world: World): Promise<(() => void) | undefined> => {
    if (engineUnderTest === 'eventstoredb') {
      await world.store.close()
      return undefined
    }
    const lockingConnection = new DatabaseSync(world.store.url.slice('sqlite:'.length))
    lockingConnection.exec('BEGIN IMMEDIATE')
    return () => lockingConnection.close()
  }
})
