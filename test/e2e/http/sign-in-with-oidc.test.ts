import request from 'supertest'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { oidcClientEnv, startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { createWorld, type World } from '../../support/service/world.js'

type HttpResponse = Awaited<ReturnType<World['anonymous']['get']>>

describe('OIDC sign-in', () => {
  let world: World
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeAll(async () => {
    issuer = await startIssuer()
    world = await createWorld({ OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', ...oidcClientEnv })
  })
  afterAll(async () => {
    await world.close()
    await issuer.close()
  })

  /** Formats the cookies as a browser would send them back. */
  const toCookieHeader = ({ headers }: HttpResponse): string =>
    [headers['set-cookie'] ?? []]
      .flat()
      .map((cookie) => cookie.split(';')[0]!)
      .filter((pair) => !pair.endsWith('='))
      .join('; ')
  const startSignIn = (to = '/rooms?status=active&q=a') => world.anonymous.get('/session/oidc').query({ to }).redirects(0).expect(302)
  const followRedirect = (redirectUrl: URL, cookie: string) =>
    world.anonymous.get(`${redirectUrl.pathname}${redirectUrl.search}`).set('Cookie', cookie)

  it('is advertised to the console as available', async () => {
    expect((await world.anonymous.get('/session').expect(200)).body.oidc).toBe(true)
  })

  it("starts a session with the token's scopes and returns to the original page", async () => {
    const signInResponse = await startSignIn()
    const authorizationUrl = new URL(signInResponse.headers['location']!)
    expect(Object.fromEntries(authorizationUrl.searchParams)).toMatchObject({
      response_type: 'code',
      client_id: 'console',
      redirect_uri: `${world.url}/session/oidc/callback`,
      scope: 'openid rooms:read rooms:command events:read audit:read admin',
      audience: 'room-ledger',
      code_challenge_method: 'S256',
    })
    expect(signInResponse.headers['set-cookie']![0]).toMatch(/; Path=\/; Max-Age=\d{3}; HttpOnly; SameSite=Lax$/)

    const token = await issuer.token({ permissions: 'rooms:read' })
    const redirectResponse = await followRedirect(await issuer.signIn(authorizationUrl.href, token), toCookieHeader(signInResponse)).expect(
      200,
    )
    expect(redirectResponse.text).toContain(`<meta http-equiv="refresh" content="0; url=${world.url}/rooms?status=active&amp;q=a">`)
    const cookie = toCookieHeader(redirectResponse)
    expect(redirectResponse.headers['set-cookie']).toEqual(
      expect.arrayContaining([expect.stringMatching(/^room-ledger-session=.*SameSite=Strict$/)]),
    )
    // The cookie that stored the secrets of this sign-in attempt has been cleared.
    expect(redirectResponse.headers['set-cookie']).toContainEqual(expect.stringMatching(/^[\w-]+=; .*Max-Age=0; .*SameSite=Lax$/))
    expect(JSON.stringify([redirectResponse.text, redirectResponse.headers])).not.toContain(token)
    const { body } = await world.anonymous.get('/session').set('Cookie', cookie).expect(200)
    expect(body.user).toMatchObject({ kind: 'oidc', id: 'ann', scopes: ['rooms:read'] })
    await world.anonymous.get('/v1/rooms').set('Cookie', cookie).expect(200)
  })

  it.each([
    ['no methods, which implies client_secret_basic (OpenID Connect Discovery 1.0, section 3)', undefined, 'client_secret_basic'],
    ['only client_secret_basic', ['client_secret_basic'], 'client_secret_basic'],
    ['only client_secret_post', ['client_secret_post'], 'client_secret_post'],
    [
      'both methods but accepts only client_secret_basic (as Ory Hydra does: appsup-dart/openid_client#69)',
      ['client_secret_post', 'client_secret_basic'],
      'client_secret_basic',
    ],
    ['both methods but accepts only client_secret_post', ['client_secret_basic', 'client_secret_post'], 'client_secret_post'],
  ])('authenticates the client when the issuer advertises %s', async (_, advertisedAuthMethods, acceptedAuthMethod) => {
    Object.assign(issuer.state, { advertisedAuthMethods, acceptedAuthMethod })
    await world.restart()
    const signInResponse = await startSignIn()
    await followRedirect(
      await issuer.signIn(signInResponse.headers['location']!, await issuer.token()),
      toCookieHeader(signInResponse),
    ).expect(200)
  })

  it('completes the sign-ins of two tabs in either order', async () => {
    const browser = request.agent(world.url)
    const [first, second] = await Promise.all(['/rooms', '/audit'].map((to) => browser.get('/session/oidc').query({ to })))
    for (const [{ headers }, to] of [
      [second, '/audit'],
      [first, '/rooms'],
    ]) {
      const { pathname, search } = await issuer.signIn(headers['location'], await issuer.token())
      expect((await browser.get(pathname + search).expect(200)).text).toContain(`url=${world.url}${to}"`)
    }
  })

  it('keeps the cookies of only the last few unfinished sign-ins', async () => {
    const browser = request.agent(world.url)
    for (let attempt = 0; attempt < 10; attempt += 1) {
      await browser.get('/session/oidc').expect(302)
    }
    expect((await browser.get('/session')).req.getHeader('cookie').match(/room-ledger-sign-in[\w-]*=[\w-]/g)).toHaveLength(4)
  })

  it('makes the issuer ask who is signing in after a sign-out, until someone has signed in', async () => {
    const browser = request.agent(world.url)
    const begin = async () => new URL((await browser.get('/session/oidc')).headers['location']!)
    const readPrompt = async () => (await begin()).searchParams.get('prompt')
    expect(await readPrompt()).toBeNull()

    await browser.delete('/session').expect(204)
    expect([await readPrompt(), await readPrompt()]).toEqual(['login', 'login'])

    const { pathname, search } = await issuer.signIn((await begin()).href, await issuer.token())
    await browser.get(pathname + search).expect(200)
    expect(await readPrompt()).toBeNull()
  })

  it('does not create a session for a different browser, a wrong state parameter, or a reused code', async () => {
    const signInResponse = await startSignIn()
    const redirectUrl = await issuer.signIn(signInResponse.headers['location']!, await issuer.token())
    const wrongStateUrl = new URL(redirectUrl)
    wrongStateUrl.searchParams.set('state', 'guessed')
    const rejections = [
      await followRedirect(redirectUrl, ''),
      await followRedirect(redirectUrl, toCookieHeader(await startSignIn())),
      await followRedirect(wrongStateUrl, toCookieHeader(signInResponse)),
    ]
    await followRedirect(redirectUrl, toCookieHeader(signInResponse)).expect(200)
    rejections.push(await followRedirect(redirectUrl, toCookieHeader(signInResponse)))
    for (const response of rejections) {
      expect([response.status, response.headers['content-type'], toCookieHeader(response)]).toEqual([401, 'text/html; charset=utf-8', ''])
      expect(response.text).toContain('Sign-in failed.')
      expect(response.text).not.toContain('http-equiv')
    }
  })

  it.each([
    ['has the wrong audience', () => issuer.token({ aud: 'somebody-else' }), 'The token was issued for a different audience (aud).'],
    ['is opaque', () => 'opaque', 'not a JWT'],
  ])('explains the failure when the access token %s', async (_, createToken, reason) => {
    const signInResponse = await startSignIn()
    const redirectResponse = await followRedirect(
      await issuer.signIn(signInResponse.headers['location']!, await createToken()),
      toCookieHeader(signInResponse),
    ).expect(401)
    expect([redirectResponse.text, toCookieHeader(redirectResponse)]).toEqual([expect.stringContaining(reason), ''])
  })

  it("reports that the user declined to sign in, and escapes the issuer's error message", async () => {
    const signInResponse = await startSignIn()
    const state = new URL(signInResponse.headers['location']!).searchParams.get('state')!
    const redirectUrl = new URL(`${world.url}/session/oidc/callback`)
    redirectUrl.search = String(new URLSearchParams({ error: '<script>alert(1)</script>', state }))
    const { text } = await followRedirect(redirectUrl, toCookieHeader(signInResponse)).expect(401)
    expect(text).toContain('&lt;script&gt;')
  })

  it.each(['https://elsewhere.example.org', '//elsewhere.example.org', '/\\elsewhere.example.org', '@elsewhere.example.org', ''])(
    'rejects %j as a return path',
    async (to) => {
      const { body } = await world.anonymous.get('/session/oidc').query({ to }).expect(400)
      expect(Object.keys(body.errors)).toEqual(['to'])
    },
  )

  it('responds with 503 while the issuer is unavailable, and recovers afterward', async () => {
    await world.restart()
    issuer.state.isUnavailable = true
    await world.anonymous.get('/session/oidc').expect(503)
    issuer.state.isUnavailable = false
    await startSignIn()
  })

  it('is not offered without a client ID', async () => {
    await world.restart({ OIDC_CLIENT_ID: '', OIDC_CLIENT_SECRET: '' })
    expect((await world.anonymous.get('/session').expect(200)).body.oidc).toBe(false)
    await world.anonymous.get('/session/oidc').expect(404)
  })
})
