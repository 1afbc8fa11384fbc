import { createHash, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { exportJWK, exportPKCS8, exportSPKI, generateKeyPair, importPKCS8, SignJWT, type JWK, type JWTPayload } from 'jose'

type Algorithm = 'RS256' | 'ES256' | 'EdDSA'

/** The client that people sign in through. */
export const oidcClientEnv = { OIDC_CLIENT_ID: 'console', OIDC_CLIENT_SECRET: 'the-secret-of-the-console' }

/** Takes the secret in one place and not in both (RFC 6749, section 2.3). */
const isClient = (method: string, form: URLSearchParams, authorization: string | undefined): boolean => {
  const { OIDC_CLIENT_ID: id, OIDC_CLIENT_SECRET: secret } = oidcClientEnv
  if (method === 'client_secret_post') {
    return authorization === undefined && form.get('client_id') === id && form.get('client_secret') === secret
  }
  const [name, word] = Buffer.from(authorization?.replace('Basic ', '') ?? '', 'base64')
    .toString()
    .split(':')
    .map(decodeURIComponent)
  return name === id && word === secret && !form.has('client_secret')
}

/** An OpenID Connect issuer as far as the ledger sees one: a discovery document, keys, and people who sign in. */
export const startIssuer = async () => {
  const pairs = new Map(
    await Promise.all(
      (['RS256', 'ES256', 'EdDSA'] as const).map(async (alg) => [alg, await generateKeyPair(alg, { extractable: true })] as const),
    ),
  )
  const publish = async (kid: string, alg: Algorithm) => ({ ...(await exportJWK(pairs.get(alg)!.publicKey)), kid, alg, use: 'sig' })
  let keys: JWK[] = await Promise.all([...pairs.keys()].map((alg) => publish(alg, alg)))
  const state = {
    away: false,
    speaksFor: undefined as string | undefined,
    asked: 0,
    /** Client authentications: what the discovery document says, and the one that is taken. */
    announced: undefined as readonly string[] | undefined,
    taken: 'client_secret_basic',
  }
  /** Code → what it was given out for, and what for it is given in its turn. */
  const codes = new Map<string, { asked: URLSearchParams; answer: object }>()
  const server = createServer(async (request, response) => {
    state.asked += 1
    if (state.away) {
      return void response.writeHead(503).end()
    }
    response.setHeader('Content-Type', 'application/json')
    // Everybody is signed in as ann, without a form.
    if (request.url?.startsWith('/authorize')) {
      return void response.writeHead(302, { Location: (await signIn(`${url}${request.url}`, await token())).href }).end()
    }
    if (request.url === '/token') {
      const form = new URLSearchParams(await text(request))
      if (!isClient(state.taken, form, request.headers.authorization)) {
        return void response.writeHead(401, { 'WWW-Authenticate': 'Basic' }).end(JSON.stringify({ error: 'invalid_client' }))
      }
      const { asked, answer } = codes.get(form.get('code') ?? '') ?? {}
      codes.delete(form.get('code') ?? '')
      const isRight =
        asked?.get('code_challenge') === createHash('sha256').update(form.get('code_verifier')!).digest('base64url') &&
        asked.get('redirect_uri') === form.get('redirect_uri')
      if (!isRight) {
        return void response.writeHead(400).end(JSON.stringify({ error: 'invalid_grant' }))
      }
      return void response.end(JSON.stringify({ token_type: 'Bearer', expires_in: 60, ...answer }))
    }
    const places = {
      jwks_uri: `${url}/keys`,
      // For a browser another site than 127.0.0.1.
      authorization_endpoint: `${url.replace('127.0.0.1', 'localhost')}/authorize`,
      token_endpoint: `${url}/token`,
      token_endpoint_auth_methods_supported: state.announced,
    }
    const body = request.url?.startsWith('/.well-known/') ? { issuer: state.speaksFor ?? url, ...places } : { keys }
    response.end(JSON.stringify(body))
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  /**
   * Somebody signs in at the address that the browser was sent to.
   * @param accessToken what the service will get
   * @returns where the browser is sent back to
   */
  const signIn = async (address: string, accessToken: string): Promise<URL> => {
    const asked = new URL(address).searchParams
    const now = Math.floor(Date.now() / 1000)
    const claims = { iss: url, aud: asked.get('client_id')!, sub: 'ann', iat: now, exp: now + 60, nonce: asked.get('nonce') }
    const idToken = await new SignJWT(claims).setProtectedHeader({ alg: 'RS256', kid: 'RS256' }).sign(pairs.get('RS256')!.privateKey)
    const code = randomUUID()
    codes.set(code, { asked, answer: { access_token: accessToken, id_token: idToken } })
    const back = new URL(asked.get('redirect_uri')!)
    back.search = String(new URLSearchParams({ code, state: asked.get('state')!, session_state: 'what-keycloak-adds' }))
    return back
  }
  /** A token as the issuer would give it out; claims given as undefined are left out. */
  const token = (
    claims: JWTPayload = {},
    alg: Algorithm = 'ES256',
    kid: string = alg,
    header: Readonly<Record<string, unknown>> = {},
  ): Promise<string> => {
    const now = Math.floor(Date.now() / 1000)
    const payload = { iss: url, aud: 'room-ledger', sub: 'ann', iat: now, exp: now + 60, scope: 'rooms:read', ...claims }
    return new SignJWT(payload).setProtectedHeader({ alg, kid, ...header }).sign(pairs.get(alg)!.privateKey)
  }

  return {
    url,
    state,
    publicKey: keys[0]!,
    publicKeyPem: await exportSPKI(pairs.get('RS256')!.publicKey),
    /** A token signed in a way that is sound and not asked for, by a key that says nothing of ways. */
    tokenOfOtherAlgorithm: async (): Promise<string> => {
      keys = [...keys, { ...(await exportJWK(pairs.get('RS256')!.publicKey)), kid: 'any', use: 'sig' }]
      const key = await importPKCS8(await exportPKCS8(pairs.get('RS256')!.privateKey), 'RS512')
      const now = Math.floor(Date.now() / 1000)
      const payload = { iss: url, aud: 'room-ledger', sub: 'ann', exp: now + 60, scope: 'rooms:read' }
      return new SignJWT(payload).setProtectedHeader({ alg: 'RS512', kid: 'any' }).sign(key)
    },
    /** From now on there is one key only, an ES256 one that nobody has seen. @returns its id. */
    rotate: async (kid = 'rotated'): Promise<string> => {
      pairs.set('ES256', await generateKeyPair('ES256', { extractable: true }))
      keys = [await publish(kid, 'ES256')]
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
