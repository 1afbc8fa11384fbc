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

const key = (id: string, more: object) => ({ id, sha256: createHash('sha256').update(id).digest('hex'), ...more })

describe('who may', () => {
  let running: RunningApp
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  let folder: string
  const reasons: string[] = []
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'room-ledger-auth-'))
    const file = join(folder, 'keys.json')
    const keys = [
      key('reader', { scopes: ['rooms:read'] }),
      key('dashboard', { scopes: ['rooms:read'], mayActFor: true }),
      key('admin', { scopes: ['admin'] }),
      key('auditor', { scopes: ['admin', 'audit:read'] }),
    ]
    writeFileSync(file, JSON.stringify(keys))
    issuer = await startIssuer()
    running = await startApp({
      controllers: [GuardedController, OpenController, ForgottenController],
      authenticator: createAuthenticator(
        createCredentialResolver(openApiKeys(file), createOidcVerifier(issuer.url, 'room-ledger'), undefined, {
          onRejected: (reason) => void reasons.push(reason),
        }),
      ),
    })
  })
  afterAll(async () => {
    await running.app.close()
    await issuer.close()
    rmSync(folder, { recursive: true })
  })
  const get = (path: string, credential?: string) =>
    credential === undefined ? running.http.get(path) : running.http.get(path).set('Authorization', `Bearer ${credential}`)

  it('given an API key with the scope, then the route knows who asks', async () => {
    const answer = await get('/guarded', 'reader')
    expect([answer.status, answer.body]).toEqual([200, { kind: 'apiKey', id: 'reader' }])
  })

  it('given a token of the issuer with the scope, then the route knows who asks', async () => {
    expect((await get('/guarded', await issuer.token())).body).toEqual({ kind: 'oidc', id: 'ann' })
  })

  it.each([[undefined], [''], ['reader'], ['Basic cmVhZGVyOng='], ['Bearer'], ['Bearer ']])(
    'given %j for a credential, then 401 says what is wanted',
    async (authorization) => {
      const request = running.http.get('/guarded')
      const answer = await (authorization === undefined ? request : request.set('Authorization', authorization))
      expect([answer.status, answer.headers['www-authenticate']]).toEqual([401, 'Bearer'])
      expect(answer.body).toMatchObject({ type: '/problems/unauthorized', instance: '/guarded' })
    },
  )

  it.each([
    ['wrong', 'API key'],
    ['reader extra', 'malformed'],
    ['lecteur\u00e9', 'malformed'],
    ['a.b.c', 'malformed'],
  ])('given the credential %s, then 401 says what is wrong with it, and so does the log', async (credential, reason) => {
    reasons.length = 0
    const { status, headers, body } = await get('/guarded', credential)
    expect([status, body.type, body.detail]).toEqual([401, '/problems/unauthorized', expect.stringContaining(reason)])
    expect(headers['www-authenticate']).toBe(`Bearer error="invalid_token", error_description="${body.detail}"`)
    expect(reasons).toEqual([body.detail])
  })

  it('given a token that has expired, then its owner reads so', async () => {
    const { status, headers } = await get('/guarded', await issuer.token({ exp: 1 }))
    expect([status, headers['www-authenticate']]).toEqual([401, expect.stringMatching(/invalid_token.*expired/)])
  })

  it('given scopes that do not suffice, then 403 names those that lack; none implies another', async () => {
    const one = await get('/guarded/strict', 'admin')
    expect([one.status, one.body.type]).toEqual([403, '/problems/forbidden'])
    expect(one.body.detail).toContain('audit:read')
    expect(one.headers['www-authenticate']).toBe('Bearer error="insufficient_scope", scope="admin audit:read"')
    expect((await get('/guarded/strict', 'reader')).body.detail).toMatch(/admin.*audit:read/)
    expect((await get('/guarded', 'admin')).body.detail).toContain('rooms:read')
    expect((await get('/guarded/strict', 'auditor')).status).toBe(200)
    expect((await get('/guarded', await issuer.token({ scope: 'admin' }))).status).toBe(403)
  })

  it('given marks on class and method, then the one on the method wins, both ways', async () => {
    expect((await get('/guarded/open')).status).toBe(200)
    expect((await get('/open/not')).status).toBe(401)
    expect((await get('/open/not', 'admin')).status).toBe(200)
  })

  it('given a route that nobody marked, then nobody gets in', async () => {
    expect((await get('/forgotten', 'auditor')).status).toBe(403)
    expect((await get('/forgotten')).status).toBe(403)
  })

  it('given a requester asked for on a public route, then that is a defect, not an anonymous deed', async () => {
    expect((await get('/open', 'reader')).status).toBe(500)
  })

  it('given an issuer that is away, then 503 keeps the caller from throwing the token away', async () => {
    const away = await startIssuer()
    const other = await startApp({
      controllers: [GuardedController],
      authenticator: createAuthenticator(createCredentialResolver(undefined, createOidcVerifier(away.url, 'room-ledger'))),
    })
    away.state.away = true
    const answer = await other.http.get('/guarded').set('Authorization', `Bearer ${await away.token()}`)
    expect([answer.status, answer.body.type, answer.headers['retry-after']]).toEqual([503, '/problems/issuer-unavailable', '1'])
    await other.app.close()
    await away.close()
  })

  const behalf = (name: string, credential = 'dashboard') => get('/guarded', credential).set('On-Behalf-Of', name)
  /** Node writes header values as Latin-1: so the bytes of UTF-8 are sent. */
  const utf8 = (name: string): string => Buffer.from(name).toString('latin1')

  it('given On-Behalf-Of by a key that may, then the name is recorded beside the key, in whatever script', async () => {
    expect((await behalf('ann@example.org')).body).toEqual({ kind: 'apiKey', id: 'dashboard', onBehalfOf: 'ann@example.org' })
    expect((await behalf(utf8('Jürgen 王'))).body.onBehalfOf).toBe('Jürgen 王')
    expect((await behalf(utf8('é'.repeat(64)))).body.onBehalfOf).toBe('é'.repeat(64))
  })

  it.each([
    ['J%C3%BCrgen%20%E7%8E%8B', 'Jürgen 王'],
    [encodeURIComponent('é'.repeat(64)), 'é'.repeat(64)],
    ['ann%40example.org', 'ann@example.org'],
    ['100%25', '100%'],
    ['Bob, 100%', 'Bob, 100%'],
  ])('given the name %j, percent-encoded as a page can send it, then it is %j', async (sent, name) => {
    expect((await behalf(sent)).body.onBehalfOf).toBe(name)
  })

  it.each(['Jörg', 'é', 'Ñuñez ÿ', 'é'.repeat(128)])(
    'given the name %j as Latin-1, as fetch sends it, then it is that name',
    async (name) => {
      expect((await behalf(name)).body.onBehalfOf).toBe(name)
    },
  )

  it.each([
    ['Authorization', ['Bearer reader', 'Bearer admin']],
    ['Authorization', ['Bearer reader', 'Bearer reader']],
    ['On-Behalf-Of', ['alice', 'bob']],
    ['on-behalf-of', ['alice', 'alice']],
    ['Idempotency-Key', ['a', 'b']],
  ])('given two headers %s, then 400 names it: which would count?', async (name, values) => {
    const request = get('/guarded', name === 'Authorization' ? undefined : 'dashboard')
    const { status, body } = await request.set(name, values as unknown as string)
    expect([status, Object.values(body.errors)]).toEqual([400, [['comes twice']]])
    expect(Object.keys(body.errors)[0]!.toLowerCase()).toBe(name.toLowerCase())
  })

  it('given On-Behalf-Of by anyone else, then 403', async () => {
    expect((await behalf('ann', 'reader')).status).toBe(403)
    expect((await behalf('ann', await issuer.token())).status).toBe(403)
  })

  it.each([
    ['x'.repeat(129)],
    [encodeURIComponent(`${'é'.repeat(64)}x`)],
    ['%E9'],
    ['a%0Ab'],
    ['%20'],
    ['%00'],
    ['%E2%80%A8'],
    [utf8('é'.repeat(64) + 'x')],
    ['é'.repeat(129)],
    [''],
    ['caf\u00e9 \u0092'],
    [utf8('a\u2028b')],
    ['a\tb'],
  ])('given the name %j in it, then 400 names the header', async (name) => {
    const answer = await behalf(name)
    expect([answer.status, Object.keys(answer.body.errors)]).toEqual([400, ['On-Behalf-Of']])
  })
})
