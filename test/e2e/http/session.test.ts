import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { allScopes, buildKeyEntry } from '../../support/service/keys-file.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const parseCookieAttributes = (cookie: string): string[] => cookie.split('; ').slice(1)

describe('a browser session', () => {
  let world: World
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeAll(async () => {
    issuer = await startIssuer()
    world = await createWorld({ TRUSTED_PROXIES: '127.0.0.1', OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger' })
  })
  afterAll(async () => {
    await world.close()
    await issuer.close()
  })
  afterEach(() => void vi.useRealTimers())

  const post = (body: object) => world.anonymous.post('/session').send(body)
  const signIn = async (body: object = { apiKey: world.secret }): Promise<string> => {
    const { headers } = await post(body).expect(200)
    return headers['set-cookie']![0]!.split(';')[0]!
  }
  const get = (cookie: string, path = '/v1/rooms') => world.anonymous.get(path).set('Cookie', cookie)
  const getSessionUser = async (cookie: string) => (await get(cookie, '/session').expect(200)).body.user

  it('uses an HttpOnly, SameSite cookie that expires within 12 hours', async () => {
    const { body, headers } = await post({ apiKey: world.secret }).expect(200)
    const [cookie = ''] = headers['set-cookie'] as unknown as string[]
    expect(parseCookieAttributes(cookie)).toEqual([
      'Path=/',
      expect.stringMatching(/^Max-Age=(43200|43199)$/),
      'HttpOnly',
      'SameSite=Strict',
    ])
    expect(cookie).not.toContain(world.secret)
    expect(headers['cache-control']).toBe('no-store')
    expect(body).toEqual({
      sandbox: false,
      oidc: false,
      user: { kind: 'apiKey', id: 'all', scopes: allScopes, mayActFor: true, expiresAt: expect.any(String) },
      service: { version: expect.any(String), sdkAppId: 1400000000, store: 'sqlite', publicUrl: world.url },
    })
    expect(Date.parse(body.user.expiresAt) - Date.now()).toBeLessThanOrEqual(12 * 3_600_000)
    expect(await getSessionUser(cookie.split(';')[0]!)).toEqual(body.user)
  })

  it('uses a Secure, host-only cookie over TLS', async () => {
    const { headers } = await post({ apiKey: world.secret }).set('X-Forwarded-Proto', 'https').expect(200)
    const [cookie = ''] = headers['set-cookie'] as unknown as string[]
    expect([cookie.startsWith('__Host-'), parseCookieAttributes(cookie)]).toEqual([true, expect.arrayContaining(['Secure', 'Path=/'])])
    const [pair = ''] = cookie.split(';')
    await get(pair).set('X-Forwarded-Proto', 'https').expect(200)
    // A cookie without the prefix could have been set by another host in the domain.
    await get(pair.replace('__Host-', '')).set('X-Forwarded-Proto', 'https').expect(401)
  })

  it('shows an anonymous visitor the sign-in options, but no service details', async () => {
    const { body } = await world.anonymous.get('/session').expect(200)
    expect(body).toEqual({ sandbox: false, oidc: false, user: null, service: null })
  })

  it('is not created for an unknown API key, which is rejected with 401', async () => {
    const { body, headers } = await post({ apiKey: 'guess' }).expect(401)
    const apiResponse = await world.anonymous.get('/v1/rooms').set('Authorization', 'Bearer guess').expect(401)
    expect([body.detail, headers['set-cookie']]).toEqual([apiResponse.body.detail, undefined])
  })

  it.each([{}, { apiKey: 'a', token: 'b' }, { apiKey: null }, { apiKey: 7 }, { password: 'a' }])(
    'is not created for the invalid body %j, which gets a 400 response that names the field',
    async (body) => {
      const response = await post(body).expect(400)
      expect(Object.keys(response.body.errors)).toEqual([Object.keys(body).find((name) => name !== 'token') ?? 'apiKey'])
    },
  )

  it("allows reads, and allows writes only from the service's own origin", async () => {
    const cookie = await signIn()
    await get(cookie).expect(200)
    const create = (roomId: string, headers: Record<string, string>) =>
      world.anonymous
        .post('/v1/rooms')
        .set({ Cookie: cookie, Prefer: 'wait=10', ...headers })
        .send({ roomId, owner: 'anna', roomName: 'First', seatTemplate: 'Karaoke' })
    const forbiddenHeaderSets: readonly Record<string, string>[] = [
      {},
      { Origin: 'https://elsewhere.example.org' },
      { Origin: 'null' },
      { 'Sec-Fetch-Site': 'same-site', Origin: world.url },
      { 'Sec-Fetch-Site': 'cross-site' },
    ]
    for (const headers of forbiddenHeaderSets) {
      expect([headers, (await create('forged', headers)).status]).toEqual([headers, 403])
    }
    await world.api('get', '/v1/rooms/forged').expect(404)
    await create('by-origin', { Origin: world.url }).expect(200)
    const { body } = await create('by-site', { 'Sec-Fetch-Site': 'same-origin', 'On-Behalf-Of': 'nadia' }).expect(200)
    expect(body.requestedBy).toEqual({ kind: 'apiKey', id: 'all', onBehalfOf: 'nadia' })
  })

  it('accepts an https PUBLIC_URL as its own origin and uses a Secure cookie', async () => {
    // The `__Host-` prefix requires a cookie for the whole host (RFC 6265bis, section 4.1.3.2).
    await world.restart({ PUBLIC_URL: 'https://example.org/ledger' })
    expect(await signIn()).toMatch(/^__Secure-/)
    await world.restart({ PUBLIC_URL: 'https://ledger.example.org' })
    const cookie = await signIn()
    expect(cookie).toMatch(/^__Host-/)
    const registerConsumer = (origin: string) =>
      world.anonymous.put('/v1/consumers/page').set('Cookie', cookie).set('Origin', origin).send({ from: 'now' })
    await registerConsumer('https://other.example.org').expect(403)
    await registerConsumer('https://ledger.example.org').expect(201)
    await world.restart()
  })

  it('names PUBLIC_URL if a proxy drops the port of a sign-in', async () => {
    const headers = { Host: 'ledger.example.org', Origin: 'http://ledger.example.org:8080' }
    const { body } = await world.anonymous.post('/session').set(headers).send({ apiKey: world.secret }).expect(403)
    expect(body.detail).toContain('set PUBLIC_URL')
  })

  it('is ignored if the request has its own credential', async () => {
    const cookie = await signIn()
    await world.reader('get', '/v1/quarantine').set('Cookie', cookie).expect(403)
    await get(cookie).set('Authorization', 'Bearer guess').expect(401)
  })

  it('cannot be started or ended from another site', async () => {
    const foreignOrigin = { Origin: 'https://elsewhere.example.org' }
    await post({ apiKey: world.secret }).set(foreignOrigin).expect(403)
    await world.anonymous.delete('/session').set(foreignOrigin).expect(403)
  })

  it('survives a restart, but ends if its key is removed or gets a new secret', async () => {
    const cookie = await signIn()
    await world.restart()
    await get(cookie).expect(200)
    const file = join(world.directory, 'other-keys.json')
    const restartWith = async (...keys: object[]) => {
      await writeFile(file, JSON.stringify(keys), { mode: 0o600 })
      await world.restart({ API_KEYS_FILE: file })
    }
    await restartWith(buildKeyEntry(world.secret, ['audit:read'], 'all'))
    await get(cookie).expect(403)
    await restartWith(buildKeyEntry('another-secret-of-that-key', allScopes, 'all'))
    expect((await get(cookie).expect(401)).body.detail).toBe('The session has ended. Sign in again.')
    await restartWith(buildKeyEntry(world.secret, allScopes, 'renamed'))
    expect(await getSessionUser(cookie)).toBeNull()
    await world.restart()
  })

  it('ends after 12 hours, however often it is used', async () => {
    const cookie = await signIn()
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 12 * 3_600_000 })
    for (let n = 0; n < 120; n += 1) {
      await get(cookie).expect(401)
    }
    expect(await getSessionUser(cookie)).toBeNull()
  })

  it('has the scopes of its token and ends when the token expires', async () => {
    const exp = Math.floor(Date.now() / 1000) + 60
    const cookie = await signIn({ token: await issuer.token({ exp }) })
    expect(await getSessionUser(cookie)).toEqual({
      kind: 'oidc',
      id: 'ann',
      scopes: ['rooms:read'],
      mayActFor: false,
      expiresAt: new Date(exp * 1000).toISOString(),
    })
    await get(cookie).expect(200)
    await get(cookie, '/v1/quarantine').expect(403)
    vi.useFakeTimers({ toFake: ['Date'], now: exp * 1000 })
    await get(cookie).expect(401)
  })

  it('is rejected when its cookie has been tampered with', async () => {
    const cookie = await signIn()
    const tamperedCookies = [
      cookie.slice(0, -2),
      `${cookie}AAAA`,
      cookie.replace(/(?<==.{9})./, (character) => (character === '_' ? 'A' : '_')),
      'room-ledger-session=',
      'room-ledger-session=x',
    ]
    for (const tamperedCookie of tamperedCookies) {
      expect([tamperedCookie, (await get(tamperedCookie)).status]).toEqual([tamperedCookie, 401])
    }
  })

  it('clears its cookie on sign-out', async () => {
    const { headers } = await world.anonymous
      .delete('/session')
      .set('Cookie', await signIn())
      .set('Origin', world.url)
      .expect(204)
    expect(headers['set-cookie']![0]).toMatch(/^room-ledger-session=; Path=\/; Max-Age=0;/)
  })

  it('authenticates an EventSource connection to the event stream', async () => {
    await createRoomSteps(world).create('followed').set('Prefer', 'wait=10').expect(200)
    const response = await fetch(`${world.url}/v1/events/stream?after=start&roomId=followed`, { headers: { Cookie: await signIn() } })
    expect([response.status, response.headers.get('content-type')]).toEqual([200, expect.stringContaining('text/event-stream')])
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
    let received = ''
    while (!/^data: .*\n/m.test(received)) {
      received += (await reader.read()).value ?? ''
    }
    expect(received).toContain('followed')
    await reader.cancel()
  })
})
