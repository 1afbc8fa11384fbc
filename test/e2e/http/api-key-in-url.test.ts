import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'

/** Opens a stream and reads only its beginning. */
const openStream = async (url: string, headers: Record<string, string> = {}) => {
  const controller = new AbortController()
  const response = await fetch(url, { headers, signal: controller.signal })
  const text = response.ok ? new TextDecoder().decode((await response.body!.getReader().read()).value) : await response.text()
  controller.abort()
  return { status: response.status, headers: response.headers, text }
}

describe('an API key in the event stream URL', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ EVENTS_KEY_IN_QUERY: 'allow' })))
  afterAll(() => world.close())
  const buildStreamUrl = (key = world.secret) => `${world.url}/v1/events/stream?access_token=${key}`

  it('opens the stream if the feature is enabled, and the response forbids caching and referrers', async () => {
    const { status, headers, text } = await openStream(buildStreamUrl())
    expect([status, headers.get('content-type')]).toEqual([200, 'text/event-stream; charset=utf-8'])
    expect(headers.get('cache-control')).toMatch(/\bno-store\b/)
    expect(headers.get('referrer-policy')).toBe('no-referrer')
    expect(text).toMatch(/^retry: /)
  })

  it('authenticates a HEAD request, which returns only headers', async () => {
    const { status, headers } = await fetch(buildStreamUrl(), { method: 'HEAD', signal: AbortSignal.timeout(5_000) })
    expect([status, headers.get('content-type')]).toEqual([200, 'text/event-stream; charset=utf-8'])
  })

  it('is rejected if it is wrong, is sent with a second key, or is combined with invalid parameters', async () => {
    const wrongKey = await openStream(buildStreamUrl('hidden-guess'))
    const twoKeys = await openStream(buildStreamUrl(), { Authorization: `Bearer ${world.secret}` })
    const invalidParameter = await openStream(`${buildStreamUrl()}&types=Nothing`)
    expect([wrongKey.status, twoKeys.status, invalidParameter.status]).toEqual([401, 400, 400])
    expect(wrongKey.headers.get('cache-control')).toBe('no-store')
    for (const { text } of [wrongKey, twoKeys, invalidParameter]) {
      expect(JSON.parse(text).instance).toBe('/v1/events/stream')
      expect(text).not.toMatch(new RegExp(`hidden|${world.secret}`))
    }
  })

  it.each(['/v1/events', '/v1/rooms', '/v1/operations'])('is rejected on %s, which is not the event stream', async (path) => {
    const response = await world.anonymous.get(`${path}?access_token=${world.secret}`)
    expect([response.status, response.text.includes(world.secret)]).toEqual([401, false])
    await world.api('get', `${path}?access_token=${world.secret}`).expect(400)
  })

  it("is omitted from the route's metrics", async () => {
    await openStream(buildStreamUrl())
    const { text } = await world.anonymous.get('/metrics').expect(200)
    expect(text).not.toMatch(new RegExp(`access_token|${world.secret}`))
  })

  it('is rejected when the feature is disabled, with an error that names the setting and omits the key', async () => {
    await world.restart({ EVENTS_KEY_IN_QUERY: '' })
    const { status, headers, text } = await openStream(buildStreamUrl())
    expect([status, headers.get('www-authenticate'), headers.get('cache-control')]).toEqual([401, 'Bearer', 'no-store'])
    expect(JSON.parse(text).detail).toContain('EVENTS_KEY_IN_QUERY')
    expect(text).not.toContain(world.secret)
    expect((await openStream(`${world.url}/v1/events/stream`, { Authorization: `Bearer ${world.secret}` })).status).toBe(200)
  })
})
