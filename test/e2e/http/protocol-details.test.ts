import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openSse, type SseMessage } from '../../support/clients/sse-client.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const dashboardOrigin = 'https://dashboard.example.org'
const eventTime = 1_774_546_156_000

describe('the HTTP API', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ CORS_ORIGINS: dashboardOrigin })
    steps = createRoomSteps(world)
    await steps.prepare('change-owner', 'details')
  })
  afterAll(() => world.close())
  const getAuthHeaders = () => ({ Authorization: `Bearer ${world.secret}` })

  it('rejects null in any body field and names the field', async () => {
    const { body: api } = await world.anonymous.get('/openapi.json').expect(200)
    const calls = Object.entries(api.paths as Record<string, Record<string, { requestBody?: Body }>>).flatMap(([path, methods]) =>
      Object.entries(methods).flatMap(([method, { requestBody }]) => (requestBody ? [{ path, method, requestBody }] : [])),
    )
    interface Body {
      content: Record<string, { schema: { $ref?: string } }>
    }
    let fieldCount = 0
    for (const { path, method, requestBody } of calls) {
      const reference = requestBody.content['application/json']?.schema.$ref
      const schema = reference === undefined ? undefined : api.components.schemas[reference.split('/').at(-1)!]
      for (const field of Object.keys(schema?.properties ?? {})) {
        fieldCount += 1
        const url = path.replace('{roomId}', 'details').replace('{name}', 'details')
        const response = await world.api(method as 'post', url).send({ [field]: null })
        expect([method, path, field, response.status, Object.keys(response.body.errors)]).toEqual([
          method,
          path,
          field,
          400,
          expect.arrayContaining([field]),
        ])
        expect(response.body.errors[field]).toEqual([`${field} must not be null. Omit the field, or send a value`])
      }
    }
    expect(fieldCount).toBeGreaterThan(20)
  })

  it.each(['/v1/events/stream', '/v1/audit/export', '/v1/audit/access-log?format=csv'])(
    'sends no duplicate headers when it streams %s',
    async (path) => {
      for (const method of ['GET', 'HEAD']) {
        const response = await fetch(`${world.url}${path}`, { method, headers: getAuthHeaders() })
        const { headers } = response
        await response.body?.cancel()
        expect([response.status, headers.get('cache-control')]).toEqual([
          200,
          path.endsWith('stream') ? 'no-store, no-transform' : 'no-store',
        ])
      }
    },
  )

  it('rejects a request body on a route that does not accept one, and lists the unexpected fields', async () => {
    for (const [method, path] of [
      ['post', '/v1/rooms/details/reconcile'],
      ['delete', '/v1/consumers/details'],
      ['delete', '/v1/rooms/details'],
    ] as const) {
      const response = await world.api(method, path).send({ force: true })
      expect([path, response.status, Object.keys(response.body.errors ?? {})]).toEqual([path, 400, ['force']])
    }
  })

  it.each([129, 300, 2_000])('looks up the rooms of an account whose ID is %i bytes long', async (length) => {
    const account = `ü${'a'.repeat(length - 2)}`
    const roomId = `long-${length}`
    const RoomInfo = { RoomId: roomId, RoomName: 'Name', RoomType: 'Live', Owner_Account: account }
    await world
      .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', Operator_Account: account, RoomInfo, EventTime: eventTime })
      .expect(200)
    const encodedAccount = encodeURIComponent(account)
    for (const path of [`/v1/accounts/${encodedAccount}/ownerships`, `/v1/rooms?owner=${encodedAccount}`]) {
      expect((await world.api('get', path).expect(200)).body.items).toMatchObject([{ roomId }])
    }
    expect((await world.api('get', `/v1/audit/export?format=csv&account=${encodedAccount}`).expect(200)).text).toContain(roomId)
  })

  it('resumes a stream from the lastEventId parameter, unless the Last-Event-ID header is also present', async () => {
    const firstCursor = (await world.api('get', '/v1/events?limit=1').expect(200)).body.cursor
    const secondCursor = (await world.api('get', '/v1/events?limit=2').expect(200)).body.cursor
    const readFirstEventId = async (query: string, headers: Record<string, string> = {}) => {
      const response = await fetch(`${world.url}/v1/events/stream?${query}`, { headers: { ...getAuthHeaders(), ...headers } })
      const reader = response.body!.getReader()
      const text = new TextDecoder().decode((await reader.read()).value)
      await reader.cancel()
      return /^id: (.*)$/m.exec(text)?.[1]
    }
    expect(await readFirstEventId(`lastEventId=${firstCursor}`)).toBe(firstCursor)
    expect(await readFirstEventId(`after=start&lastEventId=${firstCursor}`)).toBe(firstCursor)
    expect(await readFirstEventId(`lastEventId=${firstCursor}`, { 'Last-Event-ID': secondCursor })).toBe(secondCursor)
    expect(await readFirstEventId(`after=${secondCursor}&lastEventId=`)).toBe(secondCursor)
    const invalidCursor = await world.api('get', '/v1/events/stream?lastEventId=odd').expect(400)
    expect(Object.keys(invalidCursor.body.errors)).toEqual(['lastEventId'])
  })

  it('escapes Unicode line separators in the stream without changing the event', async () => {
    const { cursor } = (await world.api('get', '/v1/events?after=now').expect(200)).body
    const roomName = 'a\u2028b\u2029c\u0085d'
    await steps.update('details', { roomName }).set('Prefer', 'wait=10').expect(200)
    const response = await fetch(`${world.url}/v1/events/stream?after=${cursor}&types=RoomUpdated`, { headers: getAuthHeaders() })
    let text = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      if ((text += chunk).includes('RoomUpdated')) {
        break
      }
    }
    expect(text).not.toMatch(/[\u0085\u2028\u2029]/)
    const messages: SseMessage[] = []
    const connection = await openSse(`${world.url}/v1/events/stream?after=${cursor}&types=RoomUpdated`, {
      headers: getAuthHeaders(),
      onMessage: (message) => void messages.push(message),
    })
    await eventually(() => messages.length > 0)
    connection.disconnect()
    expect(JSON.parse(messages[0]!.data).data.info.roomName).toBe(roomName)
  })

  it('sets the Vary header to the request headers that affect the response', async () => {
    const getVaryHeader = async (path: string) =>
      (await world.anonymous.get(path)).headers['vary']
        ?.split(',')
        .map((name) => name.trim())
        .toSorted()
    expect(await getVaryHeader('/problems/not-found')).toEqual(['Accept', 'Origin'])
    for (const path of ['/v1/rooms', '/v1/events', '/nowhere', '/health/live']) {
      expect([path, await getVaryHeader(path)]).toEqual([path, ['Origin']])
    }
  })

  it('lets cross-origin clients read errors that occur before routing, including their request IDs', async () => {
    for (const [method, path, status] of [
      ['get', '/v1/rooms?limit=1&limit=2', 400],
      ['delete', '/v1/rooms', 405],
      ['get', '/nowhere', 404],
    ] as const) {
      const response = await world.api(method, path).set('Origin', dashboardOrigin).expect(status)
      expect([path, response.headers['access-control-allow-origin']]).toEqual([path, dashboardOrigin])
      expect(response.headers['access-control-expose-headers']).toContain('X-Request-Id')
    }
  })

  it('responds with 204 to an OPTIONS request that is not a preflight', async () => {
    await world.anonymous.options('/v1/rooms').expect(204)
  })
})
