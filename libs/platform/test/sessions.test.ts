import { randomBytes } from 'node:crypto'
import Fastify from 'fastify'
import { describe, expect, it } from 'vitest'
import { createSessionManager } from '../src/auth/sessions.js'

const oidc = { issuer: 'https://issuer.example', audience: 'ledger' }
const ada = { kind: 'oidc', id: 'ada', scopes: ['rooms:read'], mayActFor: false } as const

/** Creates an app that signs everyone in as Ada. */
const createApp = (secret = randomBytes(32), oidcSettings = oidc) => {
  const sessions = createSessionManager({ secret, apiKeys: undefined, oidc: oidcSettings, publicUrl: undefined })
  const app = Fastify()
  app.post('/', async (request, reply) => sessions.begin(request, reply, ada))
  app.get('/', async (request) => sessions.authenticate(request) ?? 'nobody')
  app.delete('/', async (request, reply) => sessions.end(request, reply))
  return app
}
const getCookie = ({ headers }: { readonly headers: Record<string, unknown> }): string => String(headers['set-cookie']).split(';')[0]!

describe('the browser session handler', () => {
  it('accepts a cookie only on instances with the same secret and OIDC settings', async () => {
    const secret = randomBytes(32)
    const signInResponse = await createApp(secret).inject({ method: 'POST', url: '/' })
    expect(signInResponse.headers['set-cookie']).toMatch(/HttpOnly/)
    const cookie = getCookie(signInResponse)
    expect((await createApp(secret).inject({ url: '/', headers: { cookie } })).json()).toMatchObject({ id: 'ada', scopes: ['rooms:read'] })
    expect((await createApp().inject({ url: '/', headers: { cookie } })).statusCode).not.toBe(200)
    expect((await createApp(secret, { ...oidc, audience: 'other' }).inject({ url: '/', headers: { cookie } })).statusCode).not.toBe(200)
    expect((await createApp(secret).inject({ url: '/' })).body).toBe('nobody')
  })

  it('clears the cookie and revokes copies of it on sign-out, without affecting other sessions', async () => {
    const app = createApp()
    const [cookie, otherCookie] = [
      getCookie(await app.inject({ method: 'POST', url: '/' })),
      getCookie(await app.inject({ method: 'POST', url: '/' })),
    ]
    expect(getCookie(await app.inject({ method: 'DELETE', url: '/', headers: { cookie } }))).toMatch(/=$/)
    expect((await app.inject({ url: '/', headers: { cookie } })).statusCode).not.toBe(200)
    expect((await app.inject({ url: '/', headers: { cookie: otherCookie } })).json()).toMatchObject({ id: 'ada' })
  })
})
