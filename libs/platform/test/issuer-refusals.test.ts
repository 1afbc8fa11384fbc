import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { createAuthorizationCodeFlow } from '../src/auth/code-flow.js'
import { SessionRenewer } from '../src/auth/session-renewer.js'
import { oidcClientEnv, startIssuer } from './support/issuer.js'

let issuer: Awaited<ReturnType<typeof startIssuer>>
beforeAll(async () => void (issuer = await startIssuer()))
afterEach(() => void (issuer.state.acceptedAuthMethod = 'client_secret_basic'))
afterAll(() => issuer.close())

const createFlow = () => {
  const client = { id: oidcClientEnv.OIDC_CLIENT_ID, secret: oidcClientEnv.OIDC_CLIENT_SECRET, scope: 'email' }
  return createAuthorizationCodeFlow({ issuer: issuer.url, audience: 'room-ledger', client })
}

it("reports the issuer's reason for refusing a renewal, without the refresh token", async () => {
  issuer.state.refresh = async (token) => ({ error: 'invalid_grant', error_description: `The owner of ${token} is disabled.` })
  const reasons: string[] = []
  const renewer = new SessionRenewer({ refresh: createFlow().refresh, onRefused: (reason) => reasons.push(reason) })
  const expired = { generation: 0, scopes: [], expiresAt: 0, refreshToken: 'a-refresh-token' }

  expect(await renewer.renew({ sessionId: 's', subject: 'ann', secret: 'k' }, expired)).toBeUndefined()
  expect(reasons).toEqual(['invalid_grant: The owner of [secret] is disabled.'])
})

it("names the issuer's reason for rejecting the client, at sign-in and at renewal", async () => {
  issuer.state.acceptedAuthMethod = 'client_secret_post'
  const flow = createFlow()
  const { url, secrets } = await flow.begin('http://127.0.0.1/session/oidc/callback')
  const reason = 'invalid_client: The secret has expired.'

  await expect(flow.finish(await issuer.signIn(url, await issuer.token()), secrets)).rejects.toThrow(reason)
  await expect(flow.refresh('a-refresh-token')).rejects.toThrow(reason)
})
