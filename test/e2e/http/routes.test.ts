import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { getRaw, sendRaw } from '../../support/clients/raw-request.js'
import { captureRoutes, type Route } from '../../support/service/routes.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const roomId = 'routed'
const account = 'anna'
const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE']

/** These rules apply to all routes, including any that are added later. */
describe('every route', () => {
  let world: World
  let routes: readonly Route[]
  /** Maps each registered path to its methods. */
  let methodsByPath: Map<string, string[]>
  let operationId: string
  let eventId: string
  beforeAll(async () => {
    ;({ started: world, routes } = await captureRoutes(() => createWorld()))
    methodsByPath = new Map(
      [...Map.groupBy(routes, ({ url }) => url)].map(([url, pathRoutes]) => [url, pathRoutes.map(({ method }) => method)]),
    )
    const creation = await createRoomSteps(world).create(roomId).set('Prefer', 'wait=10').expect(200)
    operationId = creation.body.operationId
    eventId = (await createRoomSteps(world).getHistory(roomId))[0].eventId
    await world.api('put', '/v1/consumers/reader').send({ from: 'start' }).expect(201)
  })
  afterAll(() => world.close())

  const getAuthHeaders = () => ({ Authorization: `Bearer ${world.secret}` })
  const fillPathParameters = (url: string): string =>
    url
      .replace(':roomId', roomId)
      .replace(':account', account)
      .replace(':operationId', operationId)
      .replace(':eventId', eventId)
      .replace(':name', 'reader')
      .replace(':slug', 'not-found')
      .replace(':type/:version', 'OwnerChanged/1')
      .replace(':pathSecret', 'secret')
  /** Lists each path with its methods, except for the wildcard routes that serve static files. */
  const listRoutes = (): [string, string[]][] => [...methodsByPath].filter(([url]) => !url.includes('*'))
  /** Lists an example path for each `/v1` route that supports the method. */
  const listApiPaths = (method: string): string[] =>
    listRoutes().flatMap(([url, allowedMethods]) =>
      url.startsWith('/v1/') && allowedMethods.includes(method) ? [fillPathParameters(url)] : [],
    )
  const sendRequest = (method: string, path: string, headers: Record<string, string> = {}) =>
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
  const parseHeaders = (head: string): Headers =>
    new Headers(
      head
        .split('\r\n')
        .slice(1)
        .map((line) => line.split(/: ?(.*)/s).slice(0, 2) as [string, string]),
    )

  it('responds to an unsupported method with 405 and the allowed methods', async () => {
    expect(listRoutes().length).toBeGreaterThan(30)
    for (const [url, allowedMethods] of listRoutes()) {
      for (const method of methods.filter((candidate) => !allowedMethods.includes(candidate))) {
        const { status, head, body } = await sendRequest(method, fillPathParameters(url))
        expect([method, url, status]).toEqual([method, url, 405])
        expect(parseHeaders(head).get('allow')?.split(', ')).toEqual(allowedMethods.toSorted())
        expect([method, body === '' || JSON.parse(body).type]).toEqual([method, method === 'HEAD' || '/problems/method-not-allowed'])
      }
    }
    expect((await sendRequest('POST', '/nowhere')).status).toBe(404)
  })

  it('responds to HEAD with the same status and content type as GET, and does not send Content-Length: 0', async () => {
    const queryByPath: Record<string, string> = {
      '/v1/audit/report': `?roomId=${roomId}`,
      '/v1/audit/proofs/inclusion': `?eventId=${eventId}`,
    }
    const streams = ['/v1/events/stream', '/v1/audit/export', '/v1/audit/evidence']
    const nonStreamingPaths = listApiPaths('GET').filter((path) => !streams.includes(path))
    for (const path of [...nonStreamingPaths, '/openapi.json', '/health/live', '/problems/not-found', '/schemas/OwnerChanged/1']) {
      const url = `${path}${queryByPath[path] ?? ''}`
      const { status, head, body } = await sendRequest('HEAD', url, getAuthHeaders())
      const getResponse = await getRaw(world.url, url, getAuthHeaders())
      const getContentType = (text: string) => parseHeaders(text).get('content-type')
      expect([url, status, getContentType(head), body]).toEqual([url, getResponse.status, getContentType(getResponse.head), ''])
      expect([url, parseHeaders(head).get('content-length')]).not.toEqual([url, '0'])
    }
    for (const path of streams) {
      const { status, head, body } = await sendRequest('HEAD', path, getAuthHeaders())
      expect([path, status, parseHeaders(head).get('content-length'), body]).toEqual([path, 200, null, ''])
    }
  })

  it('returns an uncacheable 401 for missing credentials, with the same request ID in the header and the body', async () => {
    for (const method of methods.filter((candidate) => candidate !== 'HEAD')) {
      for (const path of listApiPaths(method)) {
        const { status, head, body } = await sendRequest(method, path)
        const headers = parseHeaders(head)
        expect([method, path, status, headers.get('cache-control')]).toEqual([method, path, 401, 'no-store'])
        expect(JSON.parse(body)).toMatchObject({ requestId: headers.get('x-request-id'), instance: path })
      }
    }
  })

  it('marks authenticated responses as uncacheable', async () => {
    for (const path of listApiPaths('GET')) {
      const { head } = await sendRequest('HEAD', path, getAuthHeaders())
      expect([path, parseHeaders(head).get('cache-control')]).toEqual([path, expect.stringMatching(/^no-store/)])
      expect([path, parseHeaders(head).get('x-request-id')]).toEqual([path, expect.stringMatching(/./)])
    }
  })

  it('rejects an unknown query parameter and names it', async () => {
    for (const method of methods.filter((candidate) => candidate !== 'HEAD')) {
      for (const path of listApiPaths(method)) {
        const { status, body } = await sendRequest(method, `${path}?colour=red`, getAuthHeaders())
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
