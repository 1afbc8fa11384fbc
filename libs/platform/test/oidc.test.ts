import { decodeJwt, exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../../test/support/runner/eventually.js'
import { createOidcVerifier } from '../src/auth/oidc.js'
import { startIssuer } from './support/issuer.js'

describe('OIDC token verification', () => {
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeEach(async () => void (issuer = await startIssuer()))
  afterEach(() => issuer.close())
  const createVerifier = () => createOidcVerifier(issuer.url, 'room-ledger')
  const getOneMinuteFromNow = () => Math.floor(Date.now() / 1000) + 60

  it.each(['RS256', 'ES256', 'EdDSA'] as const)('accepts a token signed with %s and keeps only known scopes', async (alg) => {
    const token = await issuer.token({ permissions: 'openid rooms:read audit:read rooms:*' }, alg)
    expect(await createVerifier().verify(token)).toEqual({
      kind: 'oidc',
      id: 'ann',
      scopes: ['rooms:read', 'audit:read'],
      mayActFor: false,
      expiresAt: decodeJwt(token).exp! * 1000,
    })
  })

  it.each<[string, Record<string, unknown>, readonly string[]]>([
    ['no scope', {}, []],
    ['roles as a string', { roles: 'openid  admin rooms:read admin' }, ['rooms:read', 'admin']],
    ['roles as an array', { roles: ['admin', 'rooms:*'] }, ['admin']],
    ['requested scopes', { scope: 'admin', scp: ['rooms:read', 'rooms:command'] }, []],
    ['permissions and an unrelated scope', { scope: 'openid profile', permissions: ['audit:read'] }, ['audit:read']],
    ['roles', { roles: ['events:read'] }, ['events:read']],
    ['malformed scope claims', { scope: 7, scp: { admin: true }, permissions: [['admin'], null, 7], roles: null }, []],
  ])('collects the known scopes from a token with %s', async (_, claims, scopes) => {
    expect(await createVerifier().verify(await issuer.token({ permissions: undefined, ...claims }))).toMatchObject({ id: 'ann', scopes })
  })

  it.each(['JWT', 'jwt', 'at+jwt', 'AT+JWT', 'application/at+jwt'])('accepts a token with the typ header %s', async (typ) => {
    expect(await createVerifier().verify(await issuer.token({}, 'ES256', 'ES256', { typ }))).toMatchObject({ id: 'ann' })
  })

  it.each([['id+jwt'], ['logout+jwt'], ['dpop+jwt'], ['secevent+jwt'], ['at+jwt;v=1'], [''], [null], [7]])(
    'rejects a token with the typ header %j',
    async (typ) => {
      const token = await issuer.token({}, 'ES256', 'ES256', { typ: typ as string })
      expect(await createVerifier().verify(token)).toEqual({ refused: expect.stringContaining('typ') })
    },
  )

  it('tolerates a few seconds of clock skew but still rejects expired tokens', async () => {
    const now = Math.floor(Date.now() / 1000)
    expect(await createVerifier().verify(await issuer.token({ nbf: now + 4 }))).toMatchObject({ id: 'ann' })
    expect(await createVerifier().verify(await issuer.token({ exp: now - 1 }))).toEqual({ refused: expect.stringContaining('exp') })
  })

  it('accepts a token whose audiences include this service', async () => {
    expect(await createVerifier().verify(await issuer.token({ aud: ['other', 'room-ledger'] }))).toMatchObject({ id: 'ann' })
  })

  it.each<[string, string, () => Promise<string> | string]>([
    ['for another audience', 'aud', () => issuer.token({ aud: 'other' })],
    ['from another issuer', 'iss', () => issuer.token({ iss: 'https://id.example.org' })],
    ['that has expired', 'exp', () => issuer.token({ exp: getOneMinuteFromNow() - 120 })],
    ['that is not valid yet', 'nbf', () => issuer.token({ nbf: getOneMinuteFromNow() })],
    ['without an expiry', 'exp', () => issuer.token({ exp: undefined })],
    ['without a subject', 'sub', () => issuer.token({ sub: undefined })],
    ['with an empty subject', 'sub', () => issuer.token({ sub: '' })],
    ['with a line break in its subject', 'sub', () => issuer.token({ sub: 'a\nb' })],
    ['with a numeric subject', 'sub', () => issuer.token({ sub: 7 as unknown as string })],
    ['with an array as its subject', 'sub', () => issuer.token({ sub: ['ann'] as unknown as string })],
    ["that is bound to its holder's key", 'cnf', () => issuer.token({ cnf: { jkt: 'x' } })],
    ['that is bound to a certificate', 'cnf', () => issuer.token({ cnf: { 'x5t#S256': 'x' } })],
    ['that is an ID token', 'at_hash', () => issuer.token({ at_hash: 'x' })],
    ['with a non-numeric expiry', 'exp', () => issuer.token({ exp: 'tomorrow' as unknown as number })],
    ['with a 256-byte subject', 'sub', () => issuer.token({ sub: 'x'.repeat(256) })],
    ['signed with an unsupported algorithm', 'alg', () => issuer.issueTokenWithUnsupportedAlgorithm()],
    ['signed with an unknown key', 'kid', () => issuer.token({}, 'ES256', 'other')],
    ['with three invalid segments', 'token', () => 'a.b.c'],
    ['that is an arbitrary string', 'token', () => 'secret'],
    [
      'without a signature',
      'alg',
      () => new UnsecuredJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: getOneMinuteFromNow() }).encode(),
    ],
    [
      'that uses the public JWK as an HMAC secret',
      'alg',
      () =>
        new SignJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: getOneMinuteFromNow(), scope: 'admin' })
          .setProtectedHeader({ alg: 'HS256', kid: 'RS256' })
          .sign(new TextEncoder().encode(JSON.stringify(issuer.publicKey))),
    ],
    [
      'that uses the public PEM as an HMAC secret',
      'alg',
      () =>
        new SignJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: getOneMinuteFromNow(), scope: 'admin' })
          .setProtectedHeader({ alg: 'HS256', kid: 'RS256' })
          .sign(new TextEncoder().encode(issuer.publicKeyPem)),
    ],
    [
      'that embeds its own key',
      'signature',
      async () => {
        const { publicKey, privateKey } = await generateKeyPair('ES256', { extractable: true })
        return new SignJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: getOneMinuteFromNow(), scope: 'admin' })
          .setProtectedHeader({ alg: 'ES256', kid: 'ES256', jwk: await exportJWK(publicKey) })
          .sign(privateKey)
      },
    ],
    [
      'that was altered',
      'signature',
      async () => {
        const [header, , signature] = (await issuer.token()).split('.')
        const claims = { iss: issuer.url, aud: 'room-ledger', sub: 'eve', exp: getOneMinuteFromNow(), scope: 'admin' }
        return `${header}.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.${signature}`
      },
    ],
  ])('rejects a token %s, and gives a reason that mentions %s', async (_, reason, createToken) => {
    const result = await createVerifier().verify(await createToken())
    expect(result).toEqual({ refused: expect.stringContaining(reason) })
    // These are the characters that `error_description` allows (RFC 6750, section 3).
    expect(result).toEqual({ refused: expect.stringMatching(/^[\x20-\x21\x23-\x5b\x5d-\x7e]+$/) })
  })

  it('does not contact the issuer for a token from a different issuer', async () => {
    await createVerifier().verify(await issuer.token({ iss: 'https://id.example.org' }))
    await createVerifier().verify('a.b.c')
    expect(issuer.state.requestCount).toBe(0)
  })

  it('throws 503 while the issuer is unavailable, and accepts the token once it recovers', async () => {
    const verifier = createVerifier()
    issuer.state.isUnavailable = true
    await expect(verifier.verify(await issuer.token())).rejects.toMatchObject({
      name: 'Problem',
      status: 503,
      options: { type: 'issuer-unavailable' },
    })
    issuer.state.isUnavailable = false
    const tryVerify = () => issuer.token().then((token) => verifier.verify(token).catch(() => undefined))
    expect(await eventually(tryVerify)).toMatchObject({ id: 'ann' })
  })

  it('contacts an unavailable issuer only once for a burst of tokens', async () => {
    const verifier = createVerifier()
    issuer.state.isUnavailable = true
    const token = await issuer.token()
    for (let i = 0; i < 50; i += 1) {
      await verifier.verify(token).catch(() => undefined)
    }
    expect(issuer.state.requestCount).toBe(1)
  })

  it('rejects the signing keys if the discovery document specifies a different issuer', async () => {
    issuer.state.claimedIssuer = 'https://id.example.org'
    await expect(createVerifier().verify(await issuer.token())).rejects.toMatchObject({ status: 503 })
  })

  it('fetches the signing keys only once when verifying many tokens', async () => {
    const verifier = createVerifier()
    const tokens = await Promise.all([1, 2, 3, 4, 5].map(() => issuer.token()))
    await Promise.all(tokens.map((token) => verifier.verify(token)))
    expect(issuer.state.requestCount).toBe(2)
  })

  describe('key caching and rotation', () => {
    // Fake only the date, because the keys are fetched over a real connection.
    beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }))
    afterEach(() => void vi.useRealTimers())
    const advance = (ms: number) => vi.setSystemTime(Date.now() + ms)

    it('accepts a new key and rejects the old key 30 seconds after a rotation', async () => {
      const verifier = createVerifier()
      const oldToken = await issuer.token({ exp: getOneMinuteFromNow() + 600 })
      expect(await verifier.verify(oldToken)).toMatchObject({ id: 'ann' })
      const kid = await issuer.rotate()
      advance(31_000)
      expect(await verifier.verify(await issuer.token({}, 'ES256', kid))).toMatchObject({ id: 'ann' })
      expect(await verifier.verify(oldToken)).toHaveProperty('refused')
    })

    // A `kid` only has to be unique within one key set, so a later key may reuse it (RFC 7517, section 4.5).
    it('picks up a new key that reuses a key ID after 30 seconds, but does not refetch the keys for every invalid signature', async () => {
      const verifier = createVerifier()
      const oldToken = await issuer.token({ exp: getOneMinuteFromNow() + 600 })
      expect(await verifier.verify(oldToken)).toMatchObject({ id: 'ann' })
      await issuer.rotate('ES256')
      expect(await verifier.verify(await issuer.token())).toEqual({ refused: expect.stringContaining('signature') })
      advance(31_000)
      expect(await verifier.verify(await issuer.token())).toMatchObject({ id: 'ann' })
      const requestCount = issuer.state.requestCount
      for (let i = 0; i < 50; i += 1) {
        expect(await verifier.verify(oldToken)).toHaveProperty('refused')
      }
      expect(issuer.state.requestCount).toBe(requestCount)
    })

    it('fetches the keys at most once every 30 seconds, even if many tokens have unknown key IDs', async () => {
      const verifier = createVerifier()
      const verifyUnknownKeyIds = async () => {
        for (let i = 0; i < 50; i += 1) {
          expect(await verifier.verify(await issuer.token({}, 'ES256', `unknown-${i}`))).toHaveProperty('refused')
        }
      }
      await verifyUnknownKeyIds()
      expect(issuer.state.requestCount).toBe(2)
      advance(31_000)
      await verifyUnknownKeyIds()
      expect(issuer.state.requestCount).toBe(3)
    })

    it('accepts tokens signed with cached keys while the issuer is unavailable, even after a failed refetch', async () => {
      const verifier = createVerifier()
      await verifier.verify(await issuer.token())
      advance(31_000)
      issuer.state.isUnavailable = true
      await expect(verifier.verify(await issuer.token({}, 'ES256', 'unknown'))).rejects.toMatchObject({ status: 503 })
      await expect(verifier.verify(await issuer.token({}, 'ES256', 'unknown'))).rejects.toMatchObject({ status: 503 })
      expect(issuer.state.requestCount).toBe(3)
      expect(await verifier.verify(await issuer.token())).toMatchObject({ id: 'ann' })
    })
  })
})
