import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import request from 'supertest'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { oidcClientEnv, startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { openSse } from '../../support/clients/sse-client.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'

const findCookie = ({ headers }: request.Response, name = 'room-ledger-session') =>
  [headers['set-cookie'] ?? []]
    .flat()
    .find((cookie) => cookie.startsWith(name))
    ?.split(';')[0]

const realNow = Date.now
/** The issuer's tokens last one minute. */
const skipMinutes = (minutes: number) => {
  const offset = Date.now() - realNow() + minutes * 60_000
  vi.spyOn(Date, 'now').mockImplementation(() => realNow() + offset)
}

describe.each(['sqlite', 'eventstoredb'] as const)('session renewal on %s', (engine) => {
  let world: World
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  let second: RunningService | undefined
  beforeAll(async () => {
    issuer = await startIssuer()
    const env = { OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', OIDC_SCOPE: 'email offline_access', ...oidcClientEnv }
    world = await createWorld(env, {}, engine)
    if (engine === 'eventstoredb') {
      const settings = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...env }
      second = await startService({ ...settings, DATA_DIR: join(world.directory, 'second'), LOG_LEVEL: 'fatal' })
    }
  })
  afterEach(() => vi.restoreAllMocks())
  afterAll(async () => {
    await second?.stop()
    await world.close()
    await issuer.close()
  })

  /** Signs in at an issuer that accepts each refresh token once, and disables the user if one is used again. */
  const signIn = async (refreshTokenLength = 40, firstClaims = {}) => {
    const createRefreshToken = () => randomBytes(refreshTokenLength / 2).toString('hex')
    const user = { claims: {}, isDisabled: false, renewals: 0, refreshToken: createRefreshToken() }
    issuer.state.refresh = async (refreshToken) => {
      user.renewals += 1
      user.isDisabled ||= refreshToken !== user.refreshToken
      user.refreshToken = createRefreshToken()
      return user.isDisabled ? undefined : { refresh_token: user.refreshToken, access_token: await issuer.token(user.claims) }
    }
    const start = await world.anonymous.get('/session/oidc')
    const extras = { refreshToken: user.refreshToken, profile: { email: 'ann@example.org' } }
    const { pathname, search } = await issuer.signIn(
      start.headers['location']!,
      await issuer.token({ name: 'Ann', ...firstClaims }),
      extras,
    )
    const finish = await world.anonymous.get(pathname + search).set('Cookie', findCookie(start, 'room-ledger-sign-in')!)
    return { user, cookie: findCookie(finish)! }
  }
  const get = (cookie: string, path = '/v1/rooms', url = world.url) => request(url).get(path).set('Cookie', cookie)

  it('asks for consent, without which an issuer may ignore offline_access', async () => {
    expect((await world.anonymous.get('/session/oidc')).headers['location']).toContain('prompt=consent')
  })

  it.each([40, 5_000])('uses a refresh token of %i bytes once, for parallel requests with an outdated cookie', async (length) => {
    const { user, cookie } = await signIn(length)
    expect(cookie.length).toBeLessThan(3_000)
    for (const renewals of [0, 1, 2, 3]) {
      const urls = [second?.url, world.url, second?.url, world.url]
      await Promise.all(urls.map((url) => get(cookie, '/v1/rooms', url).expect(200)))
      expect(user.renewals).toBe(renewals)
      skipMinutes(2)
    }
  })

  it("keeps the ID token's name and follows the user's scopes, also after a restart", async () => {
    const { user, cookie } = await signIn()
    skipMinutes(2)
    const renewedCookie = findCookie(await get(cookie).expect(200))!
    await world.restart()
    user.claims = { permissions: 'audit:read' }
    skipMinutes(2)
    expect((await get(renewedCookie, '/session')).body.user).toMatchObject({ id: 'ann', name: 'ann@example.org', scopes: ['audit:read'] })
    await get(renewedCookie).expect(403)
  })

  it.each([
    ['has disabled the user', { isDisabled: true }],
    ['returns a token for someone else', { claims: { sub: 'ben' } }],
    ['returns a token for another audience', { claims: { aud: 'other' } }],
  ])('ends the session if the issuer %s', async (_, change) => {
    const { user, cookie } = await signIn()
    Object.assign(user, change)
    skipMinutes(1)
    await get(cookie).expect(401)
    await get(cookie, '/v1/rooms', second?.url).expect(401)
    expect(user.renewals).toBe(1)
  })

  it('asks the issuer every five minutes, although its tokens last a day', async () => {
    const claims = { exp: Math.floor(Date.now() / 1000) + 86_400 }
    const { user, cookie } = await signIn(40, claims)
    user.claims = claims
    skipMinutes(4)
    await get(cookie).expect(200)
    expect(user.renewals).toBe(0)
    skipMinutes(1)
    const renewedCookie = findCookie(await get(cookie).expect(200))
    user.isDisabled = true
    skipMinutes(5)
    expect((await get(renewedCookie ?? cookie)).status).toBe(401)
  })

  it.each([
    ['needs the scopes again, as Entra ID does', (scope) => scope === 'openid email offline_access', 'invalid_request'],
    ['rejects scopes that it did not grant', (scope) => scope === null, 'invalid_scope'],
  ])('renews at an issuer that %s', async (_, isAccepted, error) => {
    const { cookie } = await signIn()
    const { refresh } = issuer.state
    issuer.state.refresh = async (token, scope) => (isAccepted(scope) ? refresh(token, scope) : { error })
    skipMinutes(2)
    expect((await get(cookie)).status).toBe(200)
  })

  it('ends an event stream instead of using up the refresh token', async () => {
    const { user, cookie } = await signIn(40, { permissions: 'events:read' })
    user.claims = { permissions: 'events:read' }
    const stream = await openSse(`${world.url}/v1/events/stream?after=now`, { headers: { Cookie: cookie } })
    onTestFinished(() => stream.disconnect())
    skipMinutes(2)
    let hasEnded = false
    void stream.ended.then(() => (hasEnded = true))
    await expect.poll(() => hasEnded || user.renewals > 0).toBe(true)
    expect(user.renewals).toBe(0)

    await world.restart()
    const reconnection = await request(world.url).head('/v1/events/stream?after=now').set('Cookie', cookie).expect(200)
    expect(findCookie(reconnection)).toBeDefined()
  })

  it('grants nothing while the issuer is down, and continues afterward', async () => {
    const { cookie } = await signIn()
    skipMinutes(2)
    issuer.state.isUnavailable = true
    const [rooms, session] = [await get(cookie), await get(cookie, '/session')]
    issuer.state.isUnavailable = false
    expect([rooms.status, session.body.user]).toEqual([503, null])
    skipMinutes(1)
    await get(cookie, '/v1/rooms', second?.url).expect(200)
  })

  it('does not renew after a sign-out', async () => {
    const { user, cookie } = await signIn()
    skipMinutes(2)
    await world.anonymous.delete('/session').set('Cookie', cookie).expect(204)
    await get(cookie, '/v1/rooms', second?.url).expect(401)
    expect(user.renewals).toBe(0)
  })

  it('ends after 12 hours, even if the last token lasts longer', async () => {
    const { cookie } = await signIn()
    skipMinutes(719.5)
    const renewedCookie = findCookie(await get(cookie).expect(200))!
    skipMinutes(0.5)
    expect((await get(renewedCookie)).status).toBe(401)
  })

  it('ends the sessions that began before OIDC_PERMISSIONS_CLAIM was set', async () => {
    const { cookie } = await signIn()
    await world.restart({ OIDC_PERMISSIONS_CLAIM: 'roles' })
    expect((await get(cookie)).status).toBe(401)
  })
})
