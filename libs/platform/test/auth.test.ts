import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Controller, Get } from '@nestjs/common'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createOidcVerifier } from '../src/auth/oidc.js'
import {
  createAuthenticator,
  createCredentialResolver,
  CurrentRequester,
  openApiKeys,
  Public,
  RequireScopes,
  type Requester,
} from '../src/index.js'
import { startApp, type RunningApp } from './support/app.js'
import { startIssuer } from './support/issuer.js'

@Controller('guarded')
@RequireScopes('rooms:read')
class GuardedController {
  @Get() read(@CurrentRequester() requester: Requester) {
    return requester
  }
  @RequireScopes('admin', 'audit:read') @Get('strict') strict() {
    return 'in'
  }
  @Public() @Get('open') open() {
    return 'in'
  }
}
@Controller('open')
@Public()
class OpenController {
  @RequireScopes('admin') @Get('not') not() {
    return 'in'
  }
  @Get() mistaken(@CurrentRequester() requester: Requester) {
    return requester
  }
}
@Controller('forgotten')
class ForgottenController {
  @Get() read() {
    return 'in'
  }
}

const createKeyEntry = (id: string, fields: object) => ({ id, sha256: createHash('sha256').update(id).digest('hex'), ...fields })

describe('access control', () => {
  let testApp: RunningApp
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  let directory: string
  const reasons: string[] = []
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-auth-'))
    const file = join(directory, 'keys.json')
    const keys = [
      createKeyEntry('reader', { scopes: ['rooms:read'] }),
      createKeyEntry('dashboard', { scopes: ['rooms:read'], mayActFor: true }),
      createKeyEntry('admin', { scopes: ['admin'] }),
      createKeyEntry('auditor', { scopes: ['admin', 'audit:read'] }),
    ]
    writeFileSync(file, JSON.stringify(keys))
    issuer = await startIssuer()
    testApp = await startApp({
      controllers: [GuardedController, OpenController, ForgottenController],
      authenticator: createAuthenticator(
        createCredentialResolver(openApiKeys(file), createOidcVerifier(issuer.url, 'room-ledger'), undefined, {
          onRejected: (reason) => void reasons.push(reason),
        }),
      ),
    })
  })
  afterAll(async () => {
    await testApp.app.close()
    await issuer.close()
    rmSync(directory, { recursive: true })
  })
  const get = (path: string, credential?: string) =>
    credential === undefined ? testApp.http.get(path) : testApp.http.get(path).set('Authorization', `Bearer ${credential}`)

  it('identifies the requester from an API key that has the required scope', async () => {
    const response = await get('/guarded', 'reader')
    expect([response.status, response.body]).toEqual([200, { kind: 'apiKey', id: 'reader' }])
  })

  it('identifies the requester from a token that has the required scope', async () => {
    expect((await get('/guarded', await issuer.token())).body).toEqual({ kind: 'oidc', id: 'ann' })
  })

  it.each([[undefined], [''], ['reader'], ['Basic cmVhZGVyOng='], ['Bearer'], ['Bearer ']])(
    'returns 401 with a Bearer challenge when the Authorization header is %j',
    async (authorization) => {
      const request = testApp.http.get('/guarded')
      const response = await (authorization === undefined ? request : request.set('Authorization', authorization))
      expect([response.status, response.headers['www-authenticate']]).toEqual([401, 'Bearer'])
      expect(response.body).toMatchObject({ type: '/problems/unauthorized', instance: '/guarded' })
    },
  )

  it.each([
    ['wrong', 'API key'],
    ['reader extra', 'malformed'],
    ['lecteur\u00e9', 'malformed'],
    ['a.b.c', 'malformed'],
  ])('rejects the credential %s with 401, and gives the reason in the response and the log', async (credential, reason) => {
    reasons.length = 0
    const { status, headers, body } = await get('/guarded', credential)
    expect([status, body.type, body.detail]).toEqual([401, '/problems/unauthorized', expect.stringContaining(reason)])
    expect(headers['www-authenticate']).toBe(`Bearer error="invalid_token", error_description="${body.detail}"`)
    expect(reasons).toEqual([body.detail])
  })

  it('tells the client that its token has expired', async () => {
    const { status, headers } = await get('/guarded', await issuer.token({ exp: 1 }))
    expect([status, headers['www-authenticate']]).toEqual([401, expect.stringMatching(/invalid_token.*expired/)])
  })

  it('returns 403 and lists the missing scopes', async () => {
    const forbidden = await get('/guarded/strict', 'admin')
    expect([forbidden.status, forbidden.body.type]).toEqual([403, '/problems/forbidden'])
    expect(forbidden.body.detail).toContain('audit:read')
    expect(forbidden.headers['www-authenticate']).toBe('Bearer error="insufficient_scope", scope="admin audit:read"')
    expect((await get('/guarded/strict', 'reader')).body.detail).toMatch(/admin.*audit:read/)
    expect((await get('/guarded', 'admin')).body.detail).toContain('rooms:read')
    expect((await get('/guarded/strict', 'auditor')).status).toBe(200)
    expect((await get('/guarded', await issuer.token({ permissions: 'admin' }))).status).toBe(403)
  })

  it("lets a method's access rule override the controller's rule", async () => {
    expect((await get('/guarded/open')).status).toBe(200)
    expect((await get('/open/not')).status).toBe(401)
    expect((await get('/open/not', 'admin')).status).toBe(200)
  })

  it('denies all access to a route that has no access rule', async () => {
    expect((await get('/forgotten', 'auditor')).status).toBe(403)
    expect((await get('/forgotten')).status).toBe(403)
  })

  it('returns 500 if a public route tries to inject the requester', async () => {
    expect((await get('/open', 'reader')).status).toBe(500)
  })

  it('responds with 503 if the issuer is unavailable, so that the client does not discard its token', async () => {
    const unavailableIssuer = await startIssuer()
    const otherApp = await startApp({
      controllers: [GuardedController],
      authenticator: createAuthenticator(createCredentialResolver(undefined, createOidcVerifier(unavailableIssuer.url, 'room-ledger'))),
    })
    unavailableIssuer.state.isUnavailable = true
    const response = await otherApp.http.get('/guarded').set('Authorization', `Bearer ${await unavailableIssuer.token()}`)
    expect([response.status, response.body.type, response.headers['retry-after']]).toEqual([503, '/problems/issuer-unavailable', '1'])
    await otherApp.app.close()
    await unavailableIssuer.close()
  })

  const getOnBehalfOf = (name: string, credential = 'dashboard') => get('/guarded', credential).set('On-Behalf-Of', name)
  /** Node encodes header values as Latin-1, so each UTF-8 byte must be passed as one Latin-1 character. */
  const toUtf8Bytes = (name: string): string => Buffer.from(name).toString('latin1')

  it('accepts a name in On-Behalf-Of if the API key is allowed to act on behalf of others', async () => {
    expect((await getOnBehalfOf('ann@example.org')).body).toEqual({ kind: 'apiKey', id: 'dashboard', onBehalfOf: 'ann@example.org' })
  })

  it.each([
    ['J%C3%BCrgen%20%E7%8E%8B', 'Jürgen 王'],
    [encodeURIComponent('é'.repeat(64)), 'é'.repeat(64)],
    ['ann%40example.org', 'ann@example.org'],
    ['100%25', '100%'],
    ['Bob, 1+1', 'Bob, 1+1'],
  ])('decodes the percent-encoded On-Behalf-Of value %j as %j', async (headerValue, name) => {
    expect((await getOnBehalfOf(headerValue)).body.onBehalfOf).toBe(name)
  })

  it.each([
    ['Authorization', ['Bearer reader', 'Bearer admin']],
    ['Authorization', ['Bearer reader', 'Bearer reader']],
    ['On-Behalf-Of', ['alice', 'bob']],
    ['on-behalf-of', ['alice', 'alice']],
    ['Idempotency-Key', ['a', 'b']],
  ])('rejects a repeated %s header with 400', async (name, values) => {
    const request = get('/guarded', name === 'Authorization' ? undefined : 'dashboard')
    const { status, body } = await request.set(name, values as unknown as string)
    expect([status, Object.values(body.errors)]).toEqual([400, [['appears more than once']]])
    expect(Object.keys(body.errors)[0]!.toLowerCase()).toBe(name.toLowerCase())
  })

  it('returns 403 for On-Behalf-Of if the credential is not allowed to act on behalf of others', async () => {
    expect((await getOnBehalfOf('ann', 'reader')).status).toBe(403)
    expect((await getOnBehalfOf('ann', await issuer.token())).status).toBe(403)
  })

  it.each([
    ['x'.repeat(129)],
    [encodeURIComponent(`${'é'.repeat(64)}x`)],
    ['%E9'],
    ['a%0Ab'],
    ['%20'],
    ['%00'],
    ['%E2%80%A8'],
    [toUtf8Bytes('Jürgen 王')],
    ['Jörg'],
    ['100%'],
    [''],
    ['caf\u00e9 \u0092'],
    [toUtf8Bytes('a\u2028b')],
    ['a\tb'],
  ])('rejects the invalid On-Behalf-Of name %j with 400', async (name) => {
    const response = await getOnBehalfOf(name)
    expect([response.status, Object.keys(response.body.errors)]).toEqual([400, ['On-Behalf-Of']])
  })
})
