import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { getRaw, sendRaw } from '../../support/raw-request.js'
import { captureRoutes, type Route } from '../../support/routes.js'
import { stepsIn } from '../../support/steps.js'
import { createWorld, type World } from '../../support/world.js'

const roomId = 'routed'
const account = 'anna'
const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE']

/** These rules apply to all routes, including any that are added later. */
describe('every route', () => {
  let world: World
  let routes: readonly Route[]
  /** Maps each registered path to its methods. */
  let known: Map<string, string[]>
  let operationId: string
  let eventId: string
  beforeAll(async () => {
    ;({ started: world, routes } = await captureRoutes(() => createWorld()))
    known = new Map([...Map.groupBy(routes, ({ url }) => url)].map(([url, of]) => [url, of.map(({ method }) => method)]))
    const made = await stepsIn(world).create(roomId).set('Prefer', 'wait=10').expect(200)
    operationId = made.body.operationId
    eventId = (await stepsIn(world).history(roomId))[0].eventId
    await world.api('put', '/v1/consumers/reader').send({ from: 'start' }).expect(201)
  })
  afterAll(() => world.close())

  const authorization = () => ({ Authorization: `Bearer ${world.secret}` })
  const addressOf = (url: string): string =>
    url
      .replace(':roomId', roomId)
      .replace(':account', account)
      .replace(':operationId', operationId)
      .replace(':eventId', eventId)
      .replace(':name', 'reader')
      .replace(':slug', 'not-found')
      .replace(':type/:version', 'OwnerChanged/1')
      .replace(':pathSecret', 'secret')
  /** Excludes the wildcard routes for static files. */
  const addresses = (): [string, string[]][] => [...known].filter(([url]) => !url.includes('*'))
  /** Only the routes of the API itself. */
  const api = (method: string): string[] =>
    addresses().flatMap(([url, of]) => (url.startsWith('/v1/') && of.includes(method) ? [addressOf(url)] : []))
  const raw = (method: string, path: string, headers: Record<string, string> = {}) =>
    sendRaw(
      world.url,
      [
        `${method} ${path} HTTP/1.1`,
        'Host: x',
        'Connection: close',
        ...Object.entries(headers).map((pair) => pair.join(': ')),
        '',
        '',
      ].join('\r\n'),
    )
  const headersOf = (head: string): Headers =>
    new Headers(
      head
        .split('\r\n')
        .slice(1)
        .map((line) => line.split(/: ?(.*)/s).slice(0, 2) as [string, string]),
    )

  it('responds to an unsupported method with 405 and the allowed methods', async () => {
    expect(addresses().length).toBeGreaterThan(30)
    for (const [url, has] of addresses()) {
      for (const method of methods.filter((one) => !has.includes(one))) {
        const { status, head, body } = await raw(method, addressOf(url))
        expect([method, url, status]).toEqual([method, url, 405])
        expect(headersOf(head).get('allow')?.split(', ')).toEqual(has.toSorted())
        expect([method, body === '' || JSON.parse(body).type]).toEqual([method, method === 'HEAD' || '/problems/method-not-allowed'])
      }
    }
    expect((await raw('POST', '/nowhere')).status).toBe(404)
  })

  it('responds to HEAD with the same status and content type as GET, and does not send Content-Length: 0', async () => {
    const query: Record<string, string> = { '/v1/audit/report': `?roomId=${roomId}`, '/v1/audit/proofs/inclusion': `?eventId=${eventId}` }
    const streams = ['/v1/events/stream', '/v1/audit/export']
    const ended = api('GET').filter((path) => !streams.includes(path))
    for (const path of [...ended, '/openapi.json', '/health/live', '/problems/not-found', '/schemas/OwnerChanged/1']) {
      const asked = `${path}${query[path] ?? ''}`
      const { status, head, body } = await raw('HEAD', asked, authorization())
      const given = await getRaw(world.url, asked, authorization())
      const typeOf = (text: string) => headersOf(text).get('content-type')
      expect([asked, status, typeOf(head), body]).toEqual([asked, given.status, typeOf(given.head), ''])
      expect([asked, headersOf(head).get('content-length')]).not.toEqual([asked, '0'])
    }
    for (const path of streams) {
      const { status, head, body } = await raw('HEAD', path, authorization())
      expect([path, status, headersOf(head).get('content-length'), body]).toEqual([path, 200, null, ''])
    }
  })

  it('returns an uncacheable 401 for missing credentials, with the same request ID in the header and the body', async () => {
    for (const method of methods.filter((one) => one !== 'HEAD')) {
      for (const path of api(method)) {
        const { status, head, body } = await raw(method, path)
        const headers = headersOf(head)
        expect([method, path, status, headers.get('cache-control')]).toEqual([method, path, 401, 'no-store'])
        expect(JSON.parse(body)).toMatchObject({ requestId: headers.get('x-request-id'), instance: path })
      }
    }
  })

  it('marks authenticated responses as uncacheable', async () => {
    for (const path of api('GET')) {
      const { head } = await raw('HEAD', path, authorization())
      expect([path, headersOf(head).get('cache-control')]).toEqual([path, expect.stringMatching(/^no-store/)])
      expect([path, headersOf(head).get('x-request-id')]).toEqual([path, expect.stringMatching(/./)])
    }
  })

  it('rejects an unknown query parameter and names it', async () => {
    for (const method of methods.filter((one) => one !== 'HEAD')) {
      for (const path of api(method)) {
        const { status, body } = await raw(method, `${path}?colour=red`, authorization())
        expect([method, path, status, Object.keys(JSON.parse(body).errors)]).toEqual([
          method,
          path,
          400,
          expect.arrayContaining(['colour']),
        ])
      }
    }
  })
})
