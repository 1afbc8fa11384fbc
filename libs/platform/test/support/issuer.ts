import { createHash, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { exportJWK, exportPKCS8, exportSPKI, generateKeyPair, importPKCS8, SignJWT, type JWK, type JWTPayload } from 'jose'

type Algorithm = 'RS256' | 'ES256' | 'EdDSA'

/** Generating an RSA key is slow, so all issuers share one. */
const rsaKeyPair = await generateKeyPair('RS256', { extractable: true })

/** The client registration that users sign in through. */
export const oidcClientEnv = { OIDC_CLIENT_ID: 'console', OIDC_CLIENT_SECRET: 'the-secret-of-the-console' }

/** Accepts the client secret only through the given method, and never through both (RFC 6749, section 2.3). */
const isClientAuthenticated = (method: string, form: URLSearchParams, authorization: string | undefined): boolean => {
  const { OIDC_CLIENT_ID: id, OIDC_CLIENT_SECRET: secret } = oidcClientEnv
  if (method === 'client_secret_post') {
    return authorization === undefined && form.get('client_id') === id && form.get('client_secret') === secret
  }
  const [name, password] = Buffer.from(authorization?.replace('Basic ', '') ?? '', 'base64')
    .toString()
    .split(':')
    .map(decodeURIComponent)
  return name === id && password === secret && !form.has('client_secret')
}

/** Starts a fake OpenID Connect issuer with a discovery document, a key set, and the authorization code flow. */
export const startIssuer = async () => {
  const keyPairs = new Map<Algorithm, typeof rsaKeyPair>([
    ['RS256', rsaKeyPair],
    ['ES256', await generateKeyPair('ES256', { extractable: true })],
    ['EdDSA', await generateKeyPair('EdDSA', { extractable: true })],
  ])
  const exportPublicJwk = async (kid: string, alg: Algorithm) => ({
    ...(await exportJWK(keyPairs.get(alg)!.publicKey)),
    kid,
    alg,
    use: 'sig',
  })
  let keys: JWK[] = await Promise.all([...keyPairs.keys()].map((alg) => exportPublicJwk(alg, alg)))
  const state = {
    isUnavailable: false,
    claimedIssuer: undefined as string | undefined,
    requestCount: 0,
    /** The client authentication methods that the discovery document advertises, and the one that is accepted. */
    advertisedAuthMethods: undefined as readonly string[] | undefined,
    acceptedAuthMethod: 'client_secret_basic',
    /** Returns the token response for a refresh token. An object with `error`, or undefined, rejects it. */
    refresh: async (_refreshToken: string, _scope: string | null): Promise<object | undefined> => undefined,
  }
  /** For each authorization code, the request that it was issued for and the tokens that it is exchanged for. */
  const codes = new Map<string, { params: URLSearchParams; tokens: object }>()
  const server = createServer(async (request, response) => {
    state.requestCount += 1
    if (state.isUnavailable) {
      return void response.writeHead(503).end()
    }
    response.setHeader('Content-Type', 'application/json')
    // Every user is signed in as ann, without a login form.
    if (request.url?.startsWith('/authorize')) {
      return void response.writeHead(302, { Location: (await signIn(`${url}${request.url}`, await token())).href }).end()
    }
    if (request.url === '/token') {
      const form = new URLSearchParams(await text(request))
      if (!isClientAuthenticated(state.acceptedAuthMethod, form, request.headers.authorization)) {
        return void response
          .writeHead(401, { 'WWW-Authenticate': 'Basic' })
          .end(JSON.stringify({ error: 'invalid_client', error_description: 'The secret has expired.' }))
      }
      if (form.has('refresh_token')) {
        const renewed = await state.refresh(form.get('refresh_token')!, form.get('scope'))
        const body = renewed ? { token_type: 'Bearer', ...renewed } : { error: 'invalid_grant' }
        return void response.writeHead('error' in body ? 400 : 200).end(JSON.stringify(body))
      }
      const { params, tokens } = codes.get(form.get('code') ?? '') ?? {}
      codes.delete(form.get('code') ?? '')
      const isValidGrant =
        params?.get('code_challenge') === createHash('sha256').update(form.get('code_verifier')!).digest('base64url') &&
        params.get('redirect_uri') === form.get('redirect_uri')
      if (!isValidGrant) {
        return void response.writeHead(400).end(JSON.stringify({ error: 'invalid_grant' }))
      }
      return void response.end(JSON.stringify({ token_type: 'Bearer', expires_in: 60, ...tokens }))
    }
    const endpoints = {
      jwks_uri: `${url}/keys`,
      // Browsers treat localhost and 127.0.0.1 as different sites.
      authorization_endpoint: `${url.replace('127.0.0.1', 'localhost')}/authorize`,
      token_endpoint: `${url}/token`,
      token_endpoint_auth_methods_supported: state.advertisedAuthMethods,
    }
    const body = request.url?.startsWith('/.well-known/') ? { issuer: state.claimedIssuer ?? url, ...endpoints } : { keys }
    response.end(JSON.stringify(body))
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  /**
   * Simulates a user who signs in at the authorization URL.
   * @param accessToken The token that the service will receive.
   * @returns the URL that the browser is redirected back to.
   */
  const signIn = async (
    authorizationUrl: string,
    accessToken: string,
    { refreshToken, profile }: { refreshToken?: string; profile?: object } = {},
  ): Promise<URL> => {
    const params = new URL(authorizationUrl).searchParams
    const now = Math.floor(Date.now() / 1000)
    const claims = { iss: url, aud: params.get('client_id')!, sub: 'ann', iat: now, exp: now + 60, nonce: params.get('nonce') }
    const idToken = await new SignJWT({ ...claims, ...profile })
      .setProtectedHeader({ alg: 'RS256', kid: 'RS256' })
      .sign(keyPairs.get('RS256')!.privateKey)
    const code = randomUUID()
    codes.set(code, { params, tokens: { access_token: accessToken, id_token: idToken, refresh_token: refreshToken } })
    const callbackUrl = new URL(params.get('redirect_uri')!)
    callbackUrl.search = String(new URLSearchParams({ code, state: params.get('state')!, session_state: 'what-keycloak-adds' }))
    return callbackUrl
  }
  /** Issues a token. Claims that are set to undefined are omitted. */
  const token = (
    claims: JWTPayload = {},
    alg: Algorithm = 'ES256',
    kid: string = alg,
    header: Readonly<Record<string, unknown>> = {},
  ): Promise<string> => {
    const now = Math.floor(Date.now() / 1000)
    const payload = { iss: url, aud: 'room-ledger', sub: 'ann', iat: now, exp: now + 60, permissions: 'rooms:read', ...claims }
    return new SignJWT(payload).setProtectedHeader({ alg, kid, ...header }).sign(keyPairs.get(alg)!.privateKey)
  }

  return {
    url,
    state,
    publicKey: keys[0]!,
    publicKeyPem: await exportSPKI(keyPairs.get('RS256')!.publicKey),
    /** Issues a token with a secure algorithm that the service does not allow, using a key that declares no algorithm. */
    issueTokenWithUnsupportedAlgorithm: async (): Promise<string> => {
      keys = [...keys, { ...(await exportJWK(keyPairs.get('RS256')!.publicKey)), kid: 'any', use: 'sig' }]
      const key = await importPKCS8(await exportPKCS8(keyPairs.get('RS256')!.privateKey), 'RS512')
      const now = Math.floor(Date.now() / 1000)
      const payload = { iss: url, aud: 'room-ledger', sub: 'ann', exp: now + 60, permissions: 'rooms:read' }
      return new SignJWT(payload).setProtectedHeader({ alg: 'RS512', kid: 'any' }).sign(key)
    },
    /** Replaces all keys with a single new ES256 key, and returns its ID. */
    rotate: async (kid = 'rotated'): Promise<string> => {
      keyPairs.set('ES256', await generateKeyPair('ES256', { extractable: true }))
      keys = [await exportPublicJwk(kid, 'ES256')]
      return kid
    },
    signIn,
    token,
    close: async () => {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
}
