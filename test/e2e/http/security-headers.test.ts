import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'

const strictPolicy = "default-src 'none';base-uri 'none';form-action 'none';frame-ancestors 'none'"

/** Parses a Content-Security-Policy into the sources of each directive. */
const parsePolicy = (header: string): Map<string, string[]> =>
  new Map(
    header.split(';').map((directive) => {
      const [name = '', ...sources] = directive.trim().split(/\s+/)
      return [name, sources]
    }),
  )

describe('security headers', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ TRUSTED_PROXIES: '127.0.0.1' })))
  afterAll(() => world.close())

  it.each([
    ['a successful response', '/v1/rooms', 200],
    ['a validation error', '/v1/rooms?colour=red', 400],
    ['an unknown room', '/v1/rooms/nobody', 404],
    ['an unknown path', '/nowhere', 404],
    ['a malformed URL', '/v1/rooms/%zz', 400],
    ['metrics', '/metrics', 200],
    ['an HTML page', '/problems/not-found', 200],
  ])('forbid scripts, framing, and content sniffing for %s', async (_, path, status) => {
    const { headers } = await world.api('get', path).set('Accept', 'text/html').expect(status)
    expect(headers).toMatchObject({
      'content-security-policy': strictPolicy,
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
      'referrer-policy': 'no-referrer',
      'cross-origin-resource-policy': 'same-origin',
      'x-request-id': expect.stringMatching(/./),
    })
    expect(headers).not.toHaveProperty('x-powered-by')
    expect(headers).not.toHaveProperty('server')
  })

  it('are also sent for accepted and rejected callbacks', async () => {
    const queries: readonly Record<string, string>[] = [{}, { Sign: '0'.repeat(64) }]
    for (const query of queries) {
      const { headers } = await world.callback({ CallbackCommand: 'Live.CallbackAfterSomethingNew' }, { query })
      expect(headers['content-security-policy']).toBe(strictPolicy)
    }
  })

  it('include HSTS only if a trusted proxy reports TLS', async () => {
    const getHstsHeader = async (protocol?: string) => {
      const request = world.anonymous.get('/health/live')
      return (await (protocol === undefined ? request : request.set('X-Forwarded-Proto', protocol))).headers['strict-transport-security']
    }
    expect(await getHstsHeader('https')).toMatch(/^max-age=\d{8}/)
    expect([await getHstsHeader('http'), await getHstsHeader()]).toEqual([undefined, undefined])
    await world.restart({ TRUSTED_PROXIES: '' })
    expect(await getHstsHeader('https')).toBeUndefined()
  })

  it('allow the API docs page to load its resources while blocking inline scripts', async () => {
    const { text, headers } = await world.anonymous.get('/docs').expect(200)
    const policy = parsePolicy(headers['content-security-policy']!)
    expect(policy.get('script-src')).toEqual(["'self'"])
    expect(policy.get('connect-src')).toEqual(["'self'"])
    expect(policy.get('default-src')).toEqual(["'none'"])
    expect(policy.get('frame-ancestors')).toEqual(["'none'"])
    const scripts = [...text.matchAll(/<script([^>]*)>([^]*?)<\/script>/g)].map(([, attributes = '', code = '']) => ({ attributes, code }))
    expect(scripts.length).toBeGreaterThan(1)
    for (const { attributes, code } of scripts) {
      expect(code.trim()).toBe('')
      const source = /src=["']([^"']+)["']/.exec(attributes)?.[1] ?? ''
      const scriptUrl = new URL(source, `${world.url}/docs`)
      expect(scriptUrl.origin).toBe(new URL(world.url).origin)
      const file = await fetch(scriptUrl)
      expect([source, file.status, file.headers.get('content-type')]).toEqual([source, 200, expect.stringMatching(/javascript/)])
    }
    expect(text).not.toMatch(/\son\w+=/i)
    for (const [, href = ''] of text.matchAll(/<link[^>]*href=["']([^"']+)["']/g)) {
      expect((await fetch(new URL(href, `${world.url}/docs`))).status).toBe(200)
    }
  })
})
