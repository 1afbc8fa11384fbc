import { randomBytes, randomUUID } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { LRUCache } from 'lru-cache'
import { Problem } from '../problems/problem.js'
import type { Settings } from '../settings/load-settings.js'
import { defaultPermissionsClaims } from './permissions-claims.js'
import type { ApiKeys } from './api-keys.js'
import type { Credential, Scope } from '../routes/credential.js'
import type { AuthenticatedRequest } from '../routes/decorators.js'
import { createSealedCookie, type CookieContent } from './sealed-cookie.js'
import { hasGrantExpired, limitGrant, type Grant, type RenewableSession, type SessionRenewer } from './session-renewer.js'

const maxSessionMs = 12 * 3_600_000
const proxyHint = "Behind a proxy, set PUBLIC_URL to the console's URL, including its port."
const safeMethods = ['GET', 'HEAD', 'OPTIONS']

/** The maximum number of revoked sessions to remember. Anonymous clients cannot fill the list, because signing out requires a session. */
const maxRevokedSessions = 100_000

/** By default, nginx rejects a response with over 4 KB of headers. A longer refresh token is kept only by the `SessionRenewer`. */
const maxRefreshTokenInCookie = 1_500

/** The owner of a session, as stored in the cookie. It never contains an API key or an access token. */
type SessionOwner =
  | { readonly kind: 'apiKey'; readonly id: string; readonly fingerprint: string }
  | {
      readonly kind: 'oidc'
      readonly id: string
      readonly name?: string | undefined
      readonly scopes: readonly Scope[]
      readonly issuer: string
    }

type CookieValue = SessionOwner & {
  readonly session: string
  readonly renewal?: Pick<Grant, 'generation' | 'refreshToken'> & { readonly secret: string }
}

export interface Session extends Credential {
  /** When the session expires, in Unix milliseconds. */
  readonly expiresAt: number
}

/** The ended sessions of all instances. */
export interface SignOutRegistry {
  has(sessionId: string): Promise<boolean>
  add(sessionId: string): Promise<void>
}

interface SessionManagerOptions extends Pick<Settings, 'oidc' | 'publicUrl'> {
  /** The secret that encrypts session cookies. It must be the same on all instances. */
  readonly secret: Uint8Array
  readonly apiKeys: ApiKeys | undefined
  /** Without a registry, a sign-out applies only to this process. */
  readonly signOuts?: SignOutRegistry
  /** Without a renewer, a session ends with its access token. */
  readonly renewer?: SessionRenewer | undefined
}

/**
 * Manages browser sessions. Each session is stored in a sealed cookie, so it survives restarts and works on every instance.
 *
 * A session lasts at most 12 hours. It ends earlier if its API key is removed or gets a new secret, or if its token expires and the
 * issuer does not renew it. Signing out also revokes copies of the cookie.
 */
export const createSessionManager = ({ secret, apiKeys, signOuts, renewer, oidc, publicUrl }: SessionManagerOptions) => {
  const cookie = createSealedCookie<CookieValue>({
    name: 'room-ledger-session',
    sameSite: 'Strict',
    secret,
    publicUrl,
  })
  // Uses `maxSize` because `max` would allocate the cache's full memory at startup, which takes 20 ms.
  const revokedSessions = new LRUCache<string, true>({ maxSize: maxRevokedSessions, sizeCalculation: () => 1 })
  // A cookie contains its scopes, so a session must end when other claims grant them.
  const trustedIssuer = JSON.stringify([oidc?.issuer, oidc?.audience].concat(oidc?.permissionsClaim ?? defaultPermissionsClaims))

  const getKeyFingerprint = (id: string): string | undefined => apiKeys?.findById(id)?.fingerprint

  const toSessionOwner = ({ kind, id, name, scopes }: Credential): SessionOwner =>
    kind === 'apiKey' ? { kind, id, fingerprint: getKeyFingerprint(id)! } : { kind, id, name, scopes, issuer: trustedIssuer }

  const toCredential = (owner: SessionOwner): Credential | undefined => {
    if (owner.kind === 'apiKey') {
      return owner.fingerprint === getKeyFingerprint(owner.id) ? apiKeys!.findById(owner.id)!.credential : undefined
    }
    const { kind, id, name, scopes, issuer } = owner
    return oidc && issuer === trustedIssuer ? { kind, id, name, scopes, mayActFor: false } : undefined
  }

  const writeRenewableCookie = async (
    request: FastifyRequest,
    reply: FastifyReply,
    session: Session,
    renewable: RenewableSession,
    grant: Grant,
  ): Promise<void> => {
    const refreshToken = grant.refreshToken!.length <= maxRefreshTokenInCookie ? grant.refreshToken : undefined
    const renewal = { secret: renewable.secret, generation: grant.generation, refreshToken }
    const value = { ...toSessionOwner(session), session: renewable.sessionId, renewal }
    await cookie.write(request, reply, value, Math.min(grant.expiresAt, session.expiresAt), session.expiresAt)
  }

  const renew = async (
    request: FastifyRequest,
    reply: FastifyReply,
    session: Session,
    { value, until }: CookieContent<CookieValue>,
  ): Promise<Session | undefined> => {
    // An event stream is authenticated again after its headers were sent, so it could not hand the next refresh token to the browser. It
    // ends instead, and its next connection renews the session.
    if (reply.raw.headersSent) {
      return undefined
    }
    const { secret: sessionSecret, ...tokenState } = value.renewal!
    const renewable = { sessionId: value.session, subject: session.id, secret: sessionSecret }
    const grant = await renewer?.renew(renewable, { ...tokenState, scopes: session.scopes, expiresAt: until })
    if (!grant) {
      return undefined
    }
    const renewed = { ...session, scopes: grant.scopes }
    await writeRenewableCookie(request, reply, renewed, renewable, grant)
    return renewed
  }

  const find = async (request: FastifyRequest, reply: FastifyReply): Promise<Session | undefined> => {
    const content = await cookie.read(request)
    if (!content || revokedSessions.has(content.value.session)) {
      return undefined
    }
    const credential = toCredential(content.value)
    if (credential && (await signOuts?.has(content.value.session))) {
      revokedSessions.set(content.value.session, true, { ttl: maxSessionMs })
      return undefined
    }
    const session = credential && { ...credential, expiresAt: content.renewableUntil ?? content.until }
    return session && content.value.renewal && hasGrantExpired(content.until) ? renew(request, reply, session, content) : session
  }

  const requireSession = async (request: AuthenticatedRequest, reply: FastifyReply): Promise<Session> => {
    const session = await find(request, reply)
    // An invalid session does not count as a failed authentication attempt. Browsers resend cookies automatically, and a valid cookie
    // cannot be guessed.
    if (!session) {
      throw new Problem({ type: 'unauthorized', detail: 'The session has ended. Sign in again.' })
    }
    if (!safeMethods.includes(request.method) && classifyOrigin(request, publicUrl) !== 'same-origin') {
      // The credential is known, so the access log records the denial.
      const { kind, id, name } = session
      request.identified = { kind, id, ...(name !== undefined && { name }) }
      throw new Problem({
        type: 'forbidden',
        detail: `Cross-site request blocked. A write request that uses a session cookie must have an Origin or Sec-Fetch-Site header showing that it is same-origin. ${proxyHint}`,
      })
    }
    return session
  }

  return {
    /**
     * Returns the request's session, or undefined if it has no valid session.
     * @throws Problem 503 if the session must be renewed and the issuer is unavailable.
     */
    find,
    /**
     * Authenticates a request by its session.
     * @returns undefined if the request has no session cookie.
     * @throws Problem 401 if the session has ended, 403 for a write that does not come from one of this service's pages, or 503.
     */
    authenticate: (request: FastifyRequest, reply: FastifyReply): Promise<Session> | undefined => {
      if (!cookie.isSent(request)) {
        return undefined
      }
      return requireSession(request, reply)
    },
    /**
     * Rejects a request that comes from another website. Otherwise, that site could sign the user in as someone else.
     * @throws Problem 403
     */
    rejectCrossSite: (request: FastifyRequest): void => {
      if (classifyOrigin(request, publicUrl) === 'cross-origin') {
        throw new Problem({
          type: 'forbidden',
          detail: `Cross-site request blocked. You can sign in or out only from this service's own pages. ${proxyHint}`,
        })
      }
    },
    begin: async (request: FastifyRequest, reply: FastifyReply, credential: Credential): Promise<Session> => {
      const expiresAt = Math.min(Date.now() + maxSessionMs, credential.expiresAt ?? Infinity)
      await cookie.write(request, reply, { ...toSessionOwner(credential), session: randomUUID() }, expiresAt)
      return { ...credential, expiresAt }
    },
    /** Begins an OIDC session that outlasts its first access token. */
    beginRenewable: async (request: FastifyRequest, reply: FastifyReply, credential: Credential, refreshToken: string): Promise<void> => {
      const renewable = { sessionId: randomUUID(), subject: credential.id, secret: randomBytes(32).toString('base64url') }
      const grant = { generation: 0, scopes: credential.scopes, expiresAt: limitGrant(credential.expiresAt!), refreshToken }
      await renewer?.save(renewable, grant)
      await writeRenewableCookie(request, reply, { ...credential, expiresAt: Date.now() + maxSessionMs }, renewable, grant)
    },
    /** Removes the cookie even if the registry fails, and then throws the registry's error. */
    end: async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
      const content = await cookie.read(request)
      cookie.remove(request, reply)
      if (content) {
        revokedSessions.set(content.value.session, true, { ttl: maxSessionMs })
        await signOuts?.add(content.value.session)
      }
    },
  }
}
export type SessionManager = ReturnType<typeof createSessionManager>

/**
 * Determines whether a request comes from one of this service's pages. `Sec-Fetch-Site` is preferred, because `Origin` must be compared
 * with a `Host` header that a proxy may have changed. Non-browser clients send neither header, so the result for them is `unknown`.
 */
const classifyOrigin = ({ headers, host }: FastifyRequest, publicUrl: string | undefined): 'same-origin' | 'cross-origin' | 'unknown' => {
  const { origin, 'sec-fetch-site': site } = headers
  if (site !== undefined) {
    return site === 'same-origin' ? 'same-origin' : 'cross-origin'
  }
  if (origin === undefined) {
    return 'unknown'
  }
  const page = URL.parse(origin)
  if (!page) {
    return 'cross-origin'
  }
  // Ignore the scheme, because a proxy that terminates TLS may not report the original one.
  const isSameOrigin = page.host === host?.toLowerCase() || page.origin === (publicUrl && new URL(publicUrl).origin)
  return isSameOrigin ? 'same-origin' : 'cross-origin'
}
