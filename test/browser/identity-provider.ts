import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { exportJWK, generateKeyPair } from 'jose'
import { Provider } from 'oidc-provider'
import { oidcClientEnv } from '../../libs/platform/test/support/issuer.js'
import { allScopes } from '../support/service/keys-file.js'

export interface Employee {
  readonly sub: string
  readonly name: string
  readonly roles: readonly string[]
  isDisabled?: boolean
}

export const tokenSeconds = 30
const audience = 'urn:room-ledger'

/**
 * Starts `oidc-provider` with single-use refresh tokens. Like Keycloak without role mappings, it grants every requested scope to every
 * employee. Only the `roles` claim tells them apart.
 */
export const startIdentityProvider = async (serviceUrl: string, employees: readonly Employee[]) => {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const findEmployee = (id: string) => employees.find(({ sub, isDisabled }) => sub === id && !isDisabled)
  const accessToken = { seconds: tokenSeconds }
  const provider = new Provider(url, {
    clients: [
      {
        client_id: oidcClientEnv.OIDC_CLIENT_ID,
        client_secret: oidcClientEnv.OIDC_CLIENT_SECRET,
        redirect_uris: [`${serviceUrl}/session/oidc/callback`],
        grant_types: ['authorization_code', 'refresh_token'],
      },
    ],
    jwks: { keys: [await exportJWK((await generateKeyPair('RS256', { extractable: true })).privateKey)] },
    claims: { profile: ['name'] },
    ttl: {
      AccessToken: () => accessToken.seconds,
      IdToken: tokenSeconds,
      RefreshToken: 3_600,
      Grant: 3_600,
      Session: 3_600,
      Interaction: 3_600,
    },
    rotateRefreshToken: true,
    findAccount: (_, sub) => findEmployee(sub) && { accountId: sub, claims: () => findEmployee(sub) },
    extraTokenClaims: (_, { accountId }) => ({ roles: findEmployee(accountId)!.roles }),
    features: {
      // The built-in pages load a font from the internet.
      devInteractions: { enabled: false },
      resourceIndicators: {
        defaultResource: () => audience,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ scope: allScopes.join(' '), accessTokenFormat: 'jwt' }),
      },
    },
  })
  const handleRequest = provider.callback()
  server.on('request', async (request, response) => {
    if (!request.url!.startsWith('/interaction/')) {
      return handleRequest(request, response)
    }
    const accountId = new URL(request.url!, url).searchParams.get('sub')
    if (accountId === null) {
      return response
        .setHeader('Content-Type', 'text/html')
        .end('<form><input name="sub" aria-label="Employee"><button>Continue</button></form>')
    }
    const { params } = await provider.interactionDetails(request, response)
    const grant = new provider.Grant({ accountId, clientId: params.client_id })
    grant.addOIDCScope(params.scope)
    grant.addResourceScope(audience, params.scope)
    return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } })
  })
  return {
    accessToken,
    env: { OIDC_ISSUER: url, OIDC_AUDIENCE: audience, ...oidcClientEnv },
    close: async () => {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}
