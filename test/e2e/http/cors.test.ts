import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const dashboardOrigin = 'https://dashboard.example.org'
const parseHeaderList = (header: string | undefined): string[] => (header ?? '').split(',').map((name) => name.trim().toLowerCase())

describe('a dashboard on another origin', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ CORS_ORIGINS: dashboardOrigin })
  })
  afterAll(() => world.close())

  const sendPreflight = (method: string, path: string, headers: string, origin = dashboardOrigin) =>
    world.anonymous
      .options(path)
      .set('Origin', origin)
      .set('Access-Control-Request-Method', method)
      .set('Access-Control-Request-Headers', headers)

  it.each([
    ['GET', '/v1/rooms/shown', 'authorization,if-none-match'],
    ['POST', '/v1/rooms', 'authorization,content-type,idempotency-key,prefer'],
    ['PATCH', '/v1/rooms/shown', 'authorization,content-type,if-match'],
    ['PUT', '/v1/rooms/shown/owner', 'authorization,content-type,if-match,on-behalf-of'],
    ['DELETE', '/v1/rooms/shown', 'authorization,prefer,traceparent,x-request-id'],
    ['GET', '/v1/rooms', 'authorization,baggage,sentry-trace,x-datadog-trace-id'],
    ['GET', '/v1/events/stream', 'authorization,cache-control,last-event-id'],
  ])('passes the preflight for %s %s with %s', async (method, path, headers) => {
    const response = await sendPreflight(method, path, headers)
    expect(response.status).toBe(204)
    expect(response.headers['access-control-allow-origin']).toBe(dashboardOrigin)
    expect(response.headers['access-control-max-age']).toBe('600')
    expect(parseHeaderList(response.headers['access-control-allow-methods'])).toContain(method.toLowerCase())
    expect(parseHeaderList(response.headers['access-control-allow-headers'])).toEqual(expect.arrayContaining(headers.split(',')))
  })

  it('fails the preflight for an unlisted origin', async () => {
    const unlistedOrigin = await sendPreflight('DELETE', '/v1/rooms/shown', 'authorization', 'https://elsewhere.example.org')
    expect(unlistedOrigin.headers['access-control-allow-origin']).toBeUndefined()
  })

  it('can read successful and error responses and the headers that it needs', async () => {
    await createRoomSteps(world).create('shown').set('Prefer', 'wait=10').expect(200)
    for (const [path, status] of [
      ['/v1/rooms/shown', 200],
      ['/v1/rooms/nobody', 404],
    ] as const) {
      const response = await world.api('get', path).set('Origin', dashboardOrigin).expect(status)
      expect(response.headers['access-control-allow-origin']).toBe(dashboardOrigin)
      expect(parseHeaderList(response.headers['access-control-expose-headers'])).toEqual([
        'etag',
        'location',
        'retry-after',
        'ledger-position',
        'ledger-version',
        'x-request-id',
        'preference-applied',
      ])
    }
    const unauthorized = await world.anonymous.get('/v1/rooms').set('Origin', dashboardOrigin).expect(401)
    expect(unauthorized.headers['access-control-allow-origin']).toBe(dashboardOrigin)
  })
})
