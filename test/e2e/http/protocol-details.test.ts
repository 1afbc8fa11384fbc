import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openSse, type SseMessage } from '../../support/sse-client.js'
import { stepsIn } from '../../support/steps.js'
import { createWorld, eventually, type World } from '../../support/world.js'

const dashboard = 'https://dashboard.example.org'
const at = 1_774_546_156_000

describe('the HTTP API', () => {
  let world: World
  let steps: ReturnType<typeof stepsIn>
  beforeAll(async () => {
    world = await createWorld({ CORS_ORIGINS: dashboard })
    steps = stepsIn(world)
    await steps.prepare('change-owner', 'details')
  })
  afterAll(() => world.close())
  const authorization = () => ({ Authorization: `Bearer ${world.secret}` })

  it('rejects null in any body field and names the field', async () => {
    const { body: api } = await world.anonymous.get('/openapi.json').expect(200)
    const calls = Object.entries(api.paths as Record<string, Record<string, { requestBody?: Body }>>).flatMap(([path, methods]) =>
      Object.entries(methods).flatMap(([method, { requestBody }]) => (requestBody ? [{ path, method, requestBody }] : [])),
    )
    interface Body {
      content: Record<string, { schema: { $ref?: string } }>
    }
    let fields = 0
    for (const { path, method, requestBody } of calls) {
      const reference = requestBody.content['application/json']?.schema.$ref
      const schema = reference === undefined ? undefined : api.components.schemas[reference.split('/').at(-1)!]
      for (const field of Object.keys(schema?.properties ?? {})) {
        fields += 1
        const address = path.replace('{roomId}', 'details').replace('{name}', 'details')
        const answer = await world.api(method as 'post', address).send({ [field]: null })
        expect([method, path, field, answer.status, Object.keys(answer.body.errors)]).toEqual([
          method,
          path,
          field,
          400,
          expect.arrayContaining([field]),
        ])
      }
    }
    expect(fields).toBeGreaterThan(20)
  })

  it.each(['/v1/events/stream', '/v1/audit/export', '/v1/audit/access-log?format=csv'])(
    'sends no duplicate headers when it streams %s',
    async (path) => {
      for (const method of ['GET', 'HEAD']) {
        const answer = await fetch(`${world.url}${path}`, { method, headers: authorization() })
        const { headers } = answer
        await answer.body?.cancel()
        expect([answer.status, headers.get('cache-control')]).toEqual([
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
      const answer = await world.api(method, path).send({ force: true })
      expect([path, answer.status, Object.keys(answer.body.errors ?? {})]).toEqual([path, 400, ['force']])
    }
  })

  it.each([129, 300, 2_000])('looks up the rooms of an account whose ID is %i bytes long', async (length) => {
    const account = `ü${'a'.repeat(length - 2)}`
    const roomId = `long-${length}`
    const RoomInfo = { RoomId: roomId, RoomName: 'Name', RoomType: 'Live', Owner_Account: account }
    await world
      .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', Operator_Account: account, RoomInfo, EventTime: at })
      .expect(200)
    const named = encodeURIComponent(account)
    for (const path of [`/v1/accounts/${named}/ownerships`, `/v1/rooms?owner=${named}`]) {
      expect((await world.api('get', path).expect(200)).body.items).toMatchObject([{ roomId }])
    }
    expect((await world.api('get', `/v1/audit/export?format=csv&account=${named}`).expect(200)).text).toContain(roomId)
  })

  it('resumes a stream from the lastEventId parameter, unless the Last-Event-ID header is also present', async () => {
    const first = (await world.api('get', '/v1/events?limit=1').expect(200)).body.cursor
    const second = (await world.api('get', '/v1/events?limit=2').expect(200)).body.cursor
    const begins = async (query: string, headers: Record<string, string> = {}) => {
      const answer = await fetch(`${world.url}/v1/events/stream?${query}`, { headers: { ...authorization(), ...headers } })
      const reader = answer.body!.getReader()
      const text = new TextDecoder().decode((await reader.read()).value)
      await reader.cancel()
      return /^id: (.*)$/m.exec(text)?.[1]
    }
    expect(await begins(`lastEventId=${first}`)).toBe(first)
    expect(await begins(`after=start&lastEventId=${first}`)).toBe(first)
    expect(await begins(`lastEventId=${first}`, { 'Last-Event-ID': second })).toBe(second)
    expect(await begins(`after=${second}&lastEventId=`)).toBe(second)
    const odd = await world.api('get', '/v1/events/stream?lastEventId=odd').expect(400)
    expect(Object.keys(odd.body.errors)).toEqual(['lastEventId'])
  })

  it('escapes Unicode line separators in the stream without changing the event', async () => {
    const { cursor } = (await world.api('get', '/v1/events?after=now').expect(200)).body
    const roomName = 'a\u2028b\u2029c\u0085d'
    await steps.update('details', { roomName }).set('Prefer', 'wait=10').expect(200)
    const answer = await fetch(`${world.url}/v1/events/stream?after=${cursor}&types=RoomUpdated`, { headers: authorization() })
    let text = ''
    for await (const piece of answer.body!.pipeThrough(new TextDecoderStream())) {
      if ((text += piece).includes('RoomUpdated')) {
        break
      }
    }
    expect(text).not.toMatch(/[\u0085\u2028\u2029]/)
    const messages: SseMessage[] = []
    const line = await openSse(`${world.url}/v1/events/stream?after=${cursor}&types=RoomUpdated`, {
      headers: authorization(),
      onMessage: (message) => void messages.push(message),
    })
    await eventually(() => messages.length > 0)
    line.cut()
    expect(JSON.parse(messages[0]!.data).data.info.roomName).toBe(roomName)
  })

  it('sets the Vary header to the request headers that affect the response', async () => {
    const vary = async (path: string) =>
      (await world.anonymous.get(path)).headers['vary']
        ?.split(',')
        .map((name) => name.trim())
        .toSorted()
    expect(await vary('/problems/not-found')).toEqual(['Accept', 'Origin'])
    for (const path of ['/v1/rooms', '/v1/events', '/nowhere', '/health/live']) {
      expect([path, await vary(path)]).toEqual([path, ['Origin']])
    }
  })

  it('lets cross-origin clients read errors that occur before routing, including their request IDs', async () => {
    for (const [method, path, status] of [
      ['get', '/v1/rooms?limit=1&limit=2', 400],
      ['delete', '/v1/rooms', 405],
      ['get', '/nowhere', 404],
    ] as const) {
      const answer = await world.api(method, path).set('Origin', dashboard).expect(status)
      expect([path, answer.headers['access-control-allow-origin']]).toEqual([path, dashboard])
      expect(answer.headers['access-control-expose-headers']).toContain('X-Request-Id')
    }
  })

  it('responds to an OPTIONS request that is not a preflight', async () => {
    await world.anonymous.options('/v1/rooms').expect(204)
  })
})
