import { generateKeyPair, SignJWT, UnsecuredJWT } from 'jose'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { allScopes, writeKeysFile } from '../../support/service/keys-file.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('token authentication', () => {
  let world: World
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeAll(async () => {
    issuer = await startIssuer()
    world = await createWorld({ OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger' })
  })
  afterAll(async () => {
    await world.close()
    await issuer.close()
  })
  const getWithToken = (token: string, path = '/v1/rooms') => world.anonymous.get(path).set('Authorization', `Bearer ${token}`)
  const getUnixSeconds = () => Math.floor(Date.now() / 1000)
  const buildClaims = () => ({
    iss: issuer.url,
    aud: 'room-ledger',
    sub: 'eve',
    iat: getUnixSeconds(),
    exp: getUnixSeconds() + 60,
    permissions: allScopes.join(' '),
  })
  const signWithHs256 = (key: string, kid = 'RS256') =>
    new SignJWT(buildClaims()).setProtectedHeader({ alg: 'HS256', kid }).sign(new TextEncoder().encode(key))
  /** Returns the token with a different header and its original signature. */
  const createTokenWithHeader = async (header: object) => {
    const [, body, signature] = (await issuer.token({ permissions: allScopes.join(' ') })).split('.')
    return `${Buffer.from(JSON.stringify(header)).toString('base64url')}.${body}.${signature}`
  }

  it('grants exactly the scopes in a valid token', async () => {
    await getWithToken(await issuer.token()).expect(200)
    await getWithToken(await issuer.token(), '/v1/quarantine').expect(403)
  })

  it('grants nothing for scopes that were only requested, and names the setting', async () => {
    const token = await issuer.token({ permissions: undefined, roles: [], scope: allScopes.join(' '), scp: allScopes })

    for (const path of ['/v1/rooms', '/v1/audit/export', '/v1/erasures']) {
      expect((await getWithToken(token, path).expect(403)).body.detail).toContain('OIDC_PERMISSIONS_CLAIM')
    }
  })

  it.each<[string, () => string | Promise<string>]>([
    ["an HS256 signature keyed with the public key's PEM", () => signWithHs256(issuer.publicKeyPem)],
    ["an HS256 signature keyed with the public key's JWK", () => signWithHs256(JSON.stringify(issuer.publicKey))],
    ["an HS256 signature keyed with the public key's modulus", () => signWithHs256(String(issuer.publicKey.n))],
    ['alg "none"', () => new UnsecuredJWT(buildClaims()).encode()],
    ['alg "None" and a signature', () => createTokenWithHeader({ alg: 'None', kid: 'ES256' })],
    ['alg "none" and a signature', () => createTokenWithHeader({ alg: 'none' })],
    ['no signature', async () => (await issuer.token({ permissions: 'admin' })).replace(/[^.]*$/, '')],
    ['a header that names another algorithm', () => createTokenWithHeader({ alg: 'RS256', kid: 'RS256' })],
    ['an unknown critical header', () => createTokenWithHeader({ alg: 'ES256', kid: 'ES256', crit: ['eve'], eve: true })],
    [
      'a signature from an untrusted key',
      async () => {
        const { privateKey } = await generateKeyPair('ES256')
        return new SignJWT(buildClaims()).setProtectedHeader({ alg: 'ES256', kid: 'ES256' }).sign(privateKey)
      },
    ],
    ['an expiration time in the past', () => issuer.token({ exp: getUnixSeconds() - 1 })],
    ['a not-before time in the future', () => issuer.token({ nbf: getUnixSeconds() + 60 })],
    ['the type of an ID token', () => issuer.token({}, 'ES256', 'ES256', { typ: 'id+jwt' })],
    ['a proof-of-possession (cnf) claim', () => issuer.token({ cnf: { jkt: 'x' } })],
    ['a numeric subject', () => issuer.token({ sub: 7 as unknown as string })],
    ['no expiration time', () => issuer.token({ exp: undefined })],
    ['another audience', () => issuer.token({ aud: 'somebody-else' })],
    ['no audience', () => issuer.token({ aud: undefined })],
    ['another issuer', () => issuer.token({ iss: 'https://id.example.org' })],
    ['a trailing slash on the issuer', () => issuer.token({ iss: `${issuer.url}/` })],
    ['no issuer', () => issuer.token({ iss: undefined })],
  ])('rejects a token with %s, giving the reason in the 401 without echoing the token', async (_, createToken) => {
    const token = await createToken()
    const { status, body, headers } = await getWithToken(token)
    expect([status, headers['www-authenticate']]).toEqual([401, `Bearer error="invalid_token", error_description="${body.detail}"`])
    for (const part of token.split('.').filter((text) => text !== '')) {
      expect(JSON.stringify([headers, body])).not.toContain(part)
    }
  })
})

describe('the protection against credential guessing', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())
  const sendGuess = (n: number, path = '/v1/rooms') => world.anonymous.get(path).set('Authorization', `Bearer guess-${n}`)
  const sendGuesses = async (times: number, path?: string) => {
    const statuses = []
    for (let n = 0; n < times; n += 1) {
      statuses.push((await sendGuess(n, path)).status)
    }
    return statuses
  }

  it('responds with 429 and Retry-After after 100 wrong credentials, but still accepts a valid one', async () => {
    expect([...new Set(await sendGuesses(100))]).toEqual([401])
    const { status, body, headers } = await sendGuess(101)
    expect([status, body.type, headers['content-type']]).toEqual([
      429,
      '/problems/too-many-requests',
      expect.stringContaining('application/problem+json'),
    ])
    expect(Number(headers['retry-after'])).toBeGreaterThan(0)
    expect(Number(headers['retry-after'])).toBeLessThanOrEqual(60)
    await world.api('get', '/v1/rooms').expect(200)
    // A valid credential does not reset the count.
    await sendGuess(102).expect(429)
  })

  it('keeps serving public routes after too many failed attempts, and still returns 401 for missing credentials', async () => {
    expect((await sendGuesses(101)).at(-1)).toBe(429)
    await world.anonymous.get('/v1/rooms').expect(401)
    await world.anonymous.get('/health/live').expect(200)
    await world.anonymous.get('/metrics').expect(200)
  })

  it('does not count a missing scope as a failed attempt', async () => {
    await world.restart()
    for (let n = 0; n < 120; n += 1) {
      await world.reader('get', '/v1/quarantine').expect(403)
    }
    await sendGuess(1).expect(401)
  })

  it('counts each client behind a trusted proxy separately', async () => {
    await world.restart({ TRUSTED_PROXIES: '127.0.0.0/8' })
    const sendGuessFrom = (client: string) => sendGuess(1).set('X-Forwarded-For', client)
    for (let n = 0; n < 100; n += 1) {
      await sendGuessFrom('192.0.2.1').expect(401)
    }
    await sendGuessFrom('192.0.2.1').expect(429)
    // Entries that the client itself prepends are ignored.
    await sendGuessFrom('198.51.100.9, 192.0.2.1').expect(429)
    await sendGuessFrom('192.0.2.2').expect(401)
    for (const invalidAddress of ['unknown', '', '::1, x y', 'a'.repeat(300)]) {
      await sendGuessFrom(invalidAddress).expect(401)
    }
  })

  it('ignores X-Forwarded-For without a trusted proxy', async () => {
    await world.restart()
    for (let n = 0; n < 100; n += 1) {
      await sendGuess(n).set('X-Forwarded-For', `192.0.2.${n}`).expect(401)
    }
    await sendGuess(101).set('X-Forwarded-For', '198.51.100.1').expect(429)
  })

  it('enforces METRICS_SCOPE and DOCS_SCOPE for every variant of the URL, and counts failed attempts', async () => {
    const file = await writeKeysFile(world.directory, { admin: ['admin'], auditor: ['audit:read'] })
    await world.restart({ API_KEYS_FILE: file, METRICS_SCOPE: 'admin', DOCS_SCOPE: 'audit:read' })
    const get = (path: string, key?: string) =>
      key === undefined ? world.anonymous.get(path) : world.anonymous.get(path).set('Authorization', `Bearer ${key}`)
    const paths: readonly (readonly [string, string, string])[] = [
      ['/metrics', 'admin', 'auditor'],
      ['/docs', 'auditor', 'admin'],
      ['/docs/swagger-ui-init.js', 'auditor', 'admin'],
      ['/docs/swagger-ui.css', 'auditor', 'admin'],
      ['/openapi.json', 'auditor', 'admin'],
      ['/openapi.yaml', 'auditor', 'admin'],
      ['/asyncapi.yaml', 'auditor', 'admin'],
      ['/schemas/OwnerChanged/1', 'auditor', 'admin'],
      ['/%6detrics', 'admin', 'auditor'],
      ['/d%6Fcs', 'auditor', 'admin'],
      ['/openapi%2Ejson', 'auditor', 'admin'],
    ]
    for (const [path, allowedKey, forbiddenKey] of paths) {
      expect([path, (await get(path)).status]).toEqual([path, 401])
      expect([path, (await get(path, forbiddenKey)).status]).toEqual([path, 403])
      expect([path, (await get(path, allowedKey)).status]).toEqual([path, 200])
    }
    await sendGuesses(100, '/metrics')
    await sendGuess(101, '/docs').expect(429)
  })

  it('limits a key with the metrics:read scope to the metrics endpoint', async () => {
    const file = await writeKeysFile(world.directory, { prometheus: ['metrics:read'], admin: ['admin'] })
    await world.restart({ API_KEYS_FILE: file, METRICS_SCOPE: 'metrics:read' })
    const get = (path: string, key: string) => world.anonymous.get(path).set('Authorization', `Bearer ${key}`)
    await get('/metrics', 'prometheus').expect(200)
    await get('/metrics', 'admin').expect(403)
    for (const path of ['/v1/rooms', '/v1/events', '/v1/audit/checkpoints', '/v1/projections']) {
      await get(path, 'prometheus').expect(403)
    }
  })
})
