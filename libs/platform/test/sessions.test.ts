import { randomBytes } from 'node:crypto'
import Fastify from 'fastify'
import { describe, expect, it } from 'vitest'
import { createSessionManager } from '../src/auth/sessions.js'

const oidc = { issuer: 'https://issuer.example', audience: 'ledger' }
const ada = { kind: 'oidc', id: 'ada', scopes: ['rooms:read'], mayActFor: false } as const

/** A service that signs everybody in as Ada. */
const given = (secret = randomBytes(32), trusted = oidc) => {
  const sessions = createSessionManager({ secret, apiKeys: undefined, oidc: trusted, publicUrl: undefined })
  const app = Fastify()
  app.post('/', async (request, reply) => sessions.begin(request, reply, ada))
  app.get('/', async (request) => sessions.authenticate(request) ?? 'nobody')
  app.delete('/', async (request, reply) => sessions.end(request, reply))
  return app
}
const cookieOf = ({ headers }: { readonly headers: Record<string, unknown> }): string => String(headers['set-cookie']).split(';')[0]!

describe('a session that the browser keeps', () => {
  it('given its cookie, then every instance with the same secret knows whose it is, and no other', async () => {
    const secret = randomBytes(32)
    const begun = await given(secret).inject({ method: 'POST', url: '/' })
    expect(begun.headers['set-cookie']).toMatch(/HttpOnly/)
    const cookie = cookieOf(begun)
    expect((await given(secret).inject({ url: '/', headers: { cookie } })).json()).toMatchObject({ id: 'ada', scopes: ['rooms:read'] })
    expect((await given().inject({ url: '/', headers: { cookie } })).statusCode).not.toBe(200)
    expect((await given(secret, { ...oidc, audience: 'other' }).inject({ url: '/', headers: { cookie } })).statusCode).not.toBe(200)
    expect((await given(secret).inject({ url: '/' })).body).toBe('nobody')
  })

  it('given somebody who signs out, then the cookie is emptied, a copy of it opens nothing, and their other sessions go on', async () => {
    const app = given()
    const [cookie, other] = [
      cookieOf(await app.inject({ method: 'POST', url: '/' })),
      cookieOf(await app.inject({ method: 'POST', url: '/' })),
    ]
    expect(cookieOf(await app.inject({ method: 'DELETE', url: '/', headers: { cookie } }))).toMatch(/=$/)
    expect((await app.inject({ url: '/', headers: { cookie } })).statusCode).not.toBe(200)
    expect((await app.inject({ url: '/', headers: { cookie: other } })).json()).toMatchObject({ id: 'ada' })
  })
})
