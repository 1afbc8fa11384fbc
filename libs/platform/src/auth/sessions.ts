import { hash, randomUUID } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { LRUCache } from 'lru-cache'
import { Problem } from '../problems/problem.js'
import type { Settings } from '../settings/load-settings.js'
import type { ApiKeys } from './api-keys.js'
import type { Credential, Scope } from './credential.js'
import { createSealedCookie } from './sealed-cookie.js'

const maxSessionMs = 12 * 3_600_000
const safeMethods = ['GET', 'HEAD', 'OPTIONS']

/** The maximum number of revoked sessions to remember. Anonymous clients cannot fill the list, because signing out requires a session. */
const maxRevokedSessions = 100_000

/** The owner of a session, as stored in the cookie. It never contains a secret or a token. */
type SessionOwner =
  | { readonly kind: 'apiKey'; readonly id: string; readonly proof: string }
  | { readonly kind: 'oidc'; readonly id: string; readonly scopes: readonly Scope[]; readonly issuer: string }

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
}

/**
 * Manages browser sessions. Each session is stored in a sealed cookie, so it survives restarts and works on every instance.
 *
 * A session lasts at most 12 hours. It ends earlier if its API key is removed or gets a new secret, or if its token expires. Signing out
 * also revokes copies of the cookie.
 */
export const createSessionManager = ({ secret, apiKeys, signOuts, oidc, publicUrl }: SessionManagerOptions) => {
  const cookie = createSealedCookie<SessionOwner & { readonly session: string }>({
    name: 'room-ledger-session',
    sameSite: 'Strict',
    secret,
    publicUrl,
  })
  // Uses `maxSize` because `max` would allocate the cache's full memory at startup, which takes 20 ms.
  const revokedSessions = new LRUCache<string, true>({ maxSize: maxRevokedSessions, sizeCalculation: () => 1 })
  const trustedIssuer = JSON.stringify([oidc?.issuer, oidc?.audience])

  /** Returns a fingerprint of an API key that changes whenever the key's secret does, or undefined if the key no longer exists. */
  const getKeyFingerprint = (id: string): string | undefined => {
    const key = apiKeys?.findById(id)
    return key && hash('sha256', key.sha256)
  }

  const toSessionOwner = ({ kind, id, scopes }: Credential): SessionOwner =>
    kind === 'apiKey' ? { kind, id, proof: getKeyFingerprint(id)! } : { kind, id, scopes, issuer: trustedIssuer }

  const toCredential = (owner: SessionOwner): Credential | undefined => {
    if (owner.kind === 'apiKey') {
      return owner.proof === getKeyFingerprint(owner.id) ? apiKeys!.findById(owner.id)!.credential : undefined
    }
    const { kind, id, scopes, issuer } = owner
    return oidc && issuer === trustedIssuer ? { kind, id, scopes, mayActFor: false } : undefined
  }

  const find = async (request: FastifyRequest): Promise<Session | undefined> => {
    const content = cookie.read(request)
    if (!content || revokedSessions.has(content.value.session)) {
      return undefined
    }
    const credential = toCredential(content.value)
    if (credential && (await signOuts?.has(content.value.session))) {
      revokedSessions.set(content.value.session, true, { ttl: maxSessionMs })
      return undefined
    }
    return credential && { ...credential, expiresAt: content.until }
  }

  const requireSession = async (request: FastifyRequest): Promise<Session> => {
    const session = await find(request)
    // An invalid session does not count as a failed authentication attempt. Browsers resend cookies automatically, and a valid cookie
    // cannot be guessed.
    if (!session) {
      throw new Problem({ type: 'unauthorized', detail: 'The session has ended. Sign in again.' })
    }
    if (!safeMethods.includes(request.method) && classifyOrigin(request, publicUrl) !== 'same-origin') {
      throw new Problem({
        type: 'forbidden',
        detail:
          'Cross-site request blocked. A write request that uses a session cookie must have an Origin or Sec-Fetch-Site header showing that it is same-origin.',
      })
    }
    return session
  }

  return {
    /** Returns the request's session, or undefined if it has no valid session. */
    find,
    /**
     * Authenticates a request by its session.
     * @returns undefined if the request has no session cookie.
     * @throws Problem 401 if the session has ended, or 403 for a write that does not come from one of this service's pages.
     */
    authenticate: (request: FastifyRequest): Promise<Session> | undefined => {
      if (!cookie.isSent(request)) {
        return undefined
      }
      return requireSession(request)
    },
    /**
     * Rejects a request that comes from another website. Otherwise, that site could sign the user in as someone else.
     * @throws Problem 403
     */
    rejectCrossSite: (request: FastifyRequest): void => {
      if (classifyOrigin(request, publicUrl) === 'cross-origin') {
        throw new Problem({
          type: 'forbidden',
          detail: "Cross-site request blocked. You can sign in or out only from this service's own pages.",
        })
      }
    },
    begin: (request: FastifyRequest, reply: FastifyReply, credential: Credential): Session => {
      const expiresAt = Math.min(Date.now() + maxSessionMs, credential.expiresAt ?? Infinity)
      cookie.write(request, reply, { ...toSessionOwner(credential), session: randomUUID() }, expiresAt)
      return { ...credential, expiresAt }
    },
    /** Removes the cookie even if the registry fails, and then throws the registry's error. */
    end: async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
      const content = cookie.read(request)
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
