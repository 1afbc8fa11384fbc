import { decodeJwt, exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../../test/support/eventually.js'
import { createOidcVerifier } from '../src/auth/oidc.js'
import { startIssuer } from './support/issuer.js'

describe('tokens of an OIDC issuer', () => {
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeEach(async () => void (issuer = await startIssuer()))
  afterEach(() => issuer.close())
  const oidc = () => createOidcVerifier(issuer.url, 'room-ledger')
  const soon = () => Math.floor(Date.now() / 1000) + 60

  it.each(['RS256', 'ES256', 'EdDSA'] as const)(
    'given a token signed by %s, then it is a credential with the known scopes',
    async (alg) => {
      const token = await issuer.token({ scope: 'openid rooms:read audit:read rooms:*' }, alg)
      expect(await oidc().verify(token)).toEqual({
        kind: 'oidc',
        id: 'ann',
        scopes: ['rooms:read', 'audit:read'],
        mayActFor: false,
        expiresAt: decodeJwt(token).exp! * 1000,
      })
    },
  )

  it.each<[string, Record<string, unknown>, readonly string[]]>([
    ['no scope', {}, []],
    ['scope as text', { scope: 'openid  admin rooms:read admin' }, ['rooms:read', 'admin']],
    ['scope as a list', { scope: ['admin', 'rooms:*'] }, ['admin']],
    ['scp as text', { scp: 'rooms:read' }, ['rooms:read']],
    ['scp as a list', { scp: ['rooms:read', 'rooms:command'] }, ['rooms:read', 'rooms:command']],
    ['permissions beside a scope that says nothing of ours', { scope: 'openid profile', permissions: ['audit:read'] }, ['audit:read']],
    ['roles', { roles: ['events:read'] }, ['events:read']],
    ['scopes of no known shape', { scope: 7, scp: { admin: true }, permissions: [['admin'], null, 7], roles: null }, []],
  ])('given a token with %s, then it is a credential with the known scopes of all', async (_, claims, scopes) => {
    expect(await oidc().verify(await issuer.token({ scope: undefined, ...claims }))).toMatchObject({ id: 'ann', scopes })
  })

  it.each(['JWT', 'jwt', 'at+jwt', 'AT+JWT', 'application/at+jwt'])('given the typ %s, then the token is taken', async (typ) => {
    expect(await oidc().verify(await issuer.token({}, 'ES256', 'ES256', { typ }))).toMatchObject({ id: 'ann' })
  })

  it.each([['id+jwt'], ['logout+jwt'], ['dpop+jwt'], ['secevent+jwt'], ['at+jwt;v=1'], [''], [null], [7]])(
    'given the typ %j, then the token is refused',
    async (typ) => {
      const token = await issuer.token({}, 'ES256', 'ES256', { typ: typ as string })
      expect(await oidc().verify(token)).toEqual({ refused: expect.stringContaining('typ') })
    },
  )

  it("given an issuer's clock that is some seconds ahead, then its new tokens are taken; one whose end is past is not", async () => {
    const now = Math.floor(Date.now() / 1000)
    expect(await oidc().verify(await issuer.token({ nbf: now + 4 }))).toMatchObject({ id: 'ann' })
    expect(await oidc().verify(await issuer.token({ exp: now - 1 }))).toEqual({ refused: expect.stringContaining('exp') })
  })

  it('given an audience among others, then the token is taken', async () => {
    expect(await oidc().verify(await issuer.token({ aud: ['other', 'room-ledger'] }))).toMatchObject({ id: 'ann' })
  })

  it.each<[string, string, () => Promise<string> | string]>([
    ['of another audience', 'aud', () => issuer.token({ aud: 'other' })],
    ['of another issuer', 'iss', () => issuer.token({ iss: 'https://id.example.org' })],
    ['that is over', 'exp', () => issuer.token({ exp: soon() - 120 })],
    ['not valid yet', 'nbf', () => issuer.token({ nbf: soon() })],
    ['that never ends', 'exp', () => issuer.token({ exp: undefined })],
    ['of nobody', 'sub', () => issuer.token({ sub: undefined })],
    ['of an empty name', 'sub', () => issuer.token({ sub: '' })],
    ['of a name with a line break', 'sub', () => issuer.token({ sub: 'a\nb' })],
    ['of a name that is a number', 'sub', () => issuer.token({ sub: 7 as unknown as string })],
    ['of a name that is a list', 'sub', () => issuer.token({ sub: ['ann'] as unknown as string })],
    ['that is bound to a key of its holder', 'cnf', () => issuer.token({ cnf: { jkt: 'x' } })],
    ['that is bound to a certificate', 'cnf', () => issuer.token({ cnf: { 'x5t#S256': 'x' } })],
    ['that is an ID token', 'at_hash', () => issuer.token({ at_hash: 'x' })],
    ['with an end in words', 'exp', () => issuer.token({ exp: 'tomorrow' as unknown as number })],
    ['of a name of 256 bytes', 'sub', () => issuer.token({ sub: 'x'.repeat(256) })],
    ['of an algorithm that is not on the list', 'alg', () => issuer.tokenOfOtherAlgorithm()],
    ['of a key nobody knows', 'kid', () => issuer.token({}, 'ES256', 'other')],
    ['that is no token', 'token', () => 'a.b.c'],
    ['that is a text', 'token', () => 'secret'],
    ['without signature', 'alg', () => new UnsecuredJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: soon() }).encode()],
    [
      'with a public key taken for a shared secret',
      'alg',
      () =>
        new SignJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: soon(), scope: 'admin' })
          .setProtectedHeader({ alg: 'HS256', kid: 'RS256' })
          .sign(new TextEncoder().encode(JSON.stringify(issuer.publicKey))),
    ],
    [
      'with the text of a public key taken for a shared secret',
      'alg',
      () =>
        new SignJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: soon(), scope: 'admin' })
          .setProtectedHeader({ alg: 'HS256', kid: 'RS256' })
          .sign(new TextEncoder().encode(issuer.publicKeyPem)),
    ],
    [
      'that brings its own key along',
      'signature',
      async () => {
        const { publicKey, privateKey } = await generateKeyPair('ES256', { extractable: true })
        return new SignJWT({ iss: issuer.url, aud: 'room-ledger', sub: 'ann', exp: soon(), scope: 'admin' })
          .setProtectedHeader({ alg: 'ES256', kid: 'ES256', jwk: await exportJWK(publicKey) })
          .sign(privateKey)
      },
    ],
    [
      'that was altered',
      'signature',
      async () => {
        const [header, , signature] = (await issuer.token()).split('.')
        const claims = { iss: issuer.url, aud: 'room-ledger', sub: 'eve', exp: soon(), scope: 'admin' }
        return `${header}.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.${signature}`
      },
    ],
  ])('given a token %s, then it is no credential, and the reason names %s', async (_, reason, make) => {
    const verdict = await oidc().verify(await make())
    expect(verdict).toEqual({ refused: expect.stringContaining(reason) })
    // What may stand in `error_description` (RFC 6750, section 3).
    expect(verdict).toEqual({ refused: expect.stringMatching(/^[\x20-\x21\x23-\x5b\x5d-\x7e]+$/) })
  })

  it('given a token that does not even claim to be of the issuer, then the issuer is not bothered', async () => {
    await oidc().verify(await issuer.token({ iss: 'https://id.example.org' }))
    await oidc().verify('a.b.c')
    expect(issuer.state.asked).toBe(0)
  })

  it('given an issuer that is away, then the token is neither good nor bad; once it is back, the token is taken', async () => {
    const verifier = oidc()
    issuer.state.away = true
    await expect(verifier.verify(await issuer.token())).rejects.toMatchObject({
      name: 'Problem',
      status: 503,
      parts: { type: 'issuer-unavailable' },
    })
    issuer.state.away = false
    const verdict = () => issuer.token().then((token) => verifier.verify(token).catch(() => undefined))
    expect(await eventually(verdict)).toMatchObject({ id: 'ann' })
  })

  it('given an issuer that is away, when many tokens come one after another, then it is asked once', async () => {
    const verifier = oidc()
    issuer.state.away = true
    const token = await issuer.token()
    for (let i = 0; i < 50; i += 1) {
      await verifier.verify(token).catch(() => undefined)
    }
    expect(issuer.state.asked).toBe(1)
  })

  it('given a discovery document that speaks for another issuer, then its keys are not trusted', async () => {
    issuer.state.speaksFor = 'https://id.example.org'
    await expect(oidc().verify(await issuer.token())).rejects.toMatchObject({ status: 503 })
  })

  it('given many tokens, then keys are asked for once', async () => {
    const verifier = oidc()
    const tokens = await Promise.all([1, 2, 3, 4, 5].map(() => issuer.token()))
    await Promise.all(tokens.map((token) => verifier.verify(token)))
    expect(issuer.state.asked).toBe(2)
  })

  describe('when time passes', () => {
    // Nothing but the date: keys come over a real connection.
    beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }))
    afterEach(() => void vi.useRealTimers())
    const pass = (ms: number) => vi.setSystemTime(Date.now() + ms)

    it('given a new key at the issuer, then its tokens are taken half a minute later, and those of the old key no more', async () => {
      const verifier = oidc()
      const old = await issuer.token({ exp: soon() + 600 })
      expect(await verifier.verify(old)).toMatchObject({ id: 'ann' })
      const kid = await issuer.rotate()
      pass(31_000)
      expect(await verifier.verify(await issuer.token({}, 'ES256', kid))).toMatchObject({ id: 'ann' })
      expect(await verifier.verify(old)).toHaveProperty('refused')
    })

    // A `kid` tells apart the keys of one set; nothing makes a later key have another (RFC 7517, section 4.5).
    it('given another key under the same name, then its tokens are taken half a minute later, however many are forged', async () => {
      const verifier = oidc()
      const old = await issuer.token({ exp: soon() + 600 })
      expect(await verifier.verify(old)).toMatchObject({ id: 'ann' })
      await issuer.rotate('ES256')
      expect(await verifier.verify(await issuer.token())).toEqual({ refused: expect.stringContaining('signature') })
      pass(31_000)
      expect(await verifier.verify(await issuer.token())).toMatchObject({ id: 'ann' })
      const asked = issuer.state.asked
      for (let i = 0; i < 50; i += 1) {
        expect(await verifier.verify(old)).toHaveProperty('refused')
      }
      expect(issuer.state.asked).toBe(asked)
    })

    it('given a flood of tokens that name keys nobody knows, then the issuer is asked once in half a minute', async () => {
      const verifier = oidc()
      const flood = async () => {
        for (let i = 0; i < 50; i += 1) {
          expect(await verifier.verify(await issuer.token({}, 'ES256', `unknown-${i}`))).toHaveProperty('refused')
        }
      }
      await flood()
      expect(issuer.state.asked).toBe(2)
      pass(31_000)
      await flood()
      expect(issuer.state.asked).toBe(3)
    })

    it('given keys in hand, when the issuer is away and unknown ones are named, then tokens of known keys are taken all the same', async () => {
      const verifier = oidc()
      await verifier.verify(await issuer.token())
      pass(31_000)
      issuer.state.away = true
      await expect(verifier.verify(await issuer.token({}, 'ES256', 'unknown'))).rejects.toMatchObject({ status: 503 })
      await expect(verifier.verify(await issuer.token({}, 'ES256', 'unknown'))).rejects.toMatchObject({ status: 503 })
      expect(issuer.state.asked).toBe(3)
      expect(await verifier.verify(await issuer.token())).toMatchObject({ id: 'ann' })
    })
  })
})
