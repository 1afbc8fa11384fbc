import { hash, randomUUID } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { LRUCache } from 'lru-cache'
import { Problem } from '../problems/problem.js'
import type { Settings } from '../settings/load-settings.js'
import type { ApiKeys } from './api-keys.js'
import type { Credential, Scope } from './credential.js'
import { createSealedCookie } from './sealed-cookie.js'

const maxSessionMs = 12 * 3_600_000
const reading = ['GET', 'HEAD', 'OPTIONS']

/** Maximum sessions that were ended early and are remembered. Only a client that has a session can end it. */
const maxEnded = 100_000

/** The owner of a session. Never holds a secret or a token. */
type Holder =
  | { readonly kind: 'apiKey'; readonly id: string; readonly proof: string }
  | { readonly kind: 'oidc'; readonly id: string; readonly scopes: readonly Scope[]; readonly issuer: string }

export interface Session extends Credential {
  /** Milliseconds since 1970. */
  readonly expiresAt: number
}

interface SessionsOptions extends Pick<Settings, 'oidc' | 'publicUrl'> {
  /** The same on all instances of the service. */
  readonly secret: Uint8Array
  readonly apiKeys: ApiKeys | undefined
}

/**
 * Sessions of browsers, kept by the browsers in a sealed cookie: they survive a restart and hold on every instance. That of an API
 * key ends when the key is removed or gets another secret, that of a token when the token does; each after 12 hours. Signing
 * out ends a session on this instance until its next start, so that a copy of the cookie does not work there.
 */
export const createSessionManager = ({ secret, apiKeys, oidc, publicUrl }: SessionsOptions) => {
  const cookie = createSealedCookie<Holder & { readonly session: string }>({
    name: 'room-ledger-session',
    sameSite: 'Strict',
    secret,
    publicUrl,
  })
  // With `max` the cache takes all of its memory, and 20 ms, at each start.
  const ended = new LRUCache<string, true>({ maxSize: maxEnded, sizeCalculation: () => 1 })
  const trusted = JSON.stringify([oidc?.issuer, oidc?.audience])

  /** Of an API key as it is now; undefined once there is none of that id. */
  const proofOf = (id: string): string | undefined => {
    const key = apiKeys?.findById(id)
    return key && hash('sha256', key.sha256)
  }
  const holderOf = ({ kind, id, scopes }: Credential): Holder =>
    kind === 'apiKey' ? { kind, id, proof: proofOf(id)! } : { kind, id, scopes, issuer: trusted }
  const credentialOf = (holder: Holder): Credential | undefined => {
    if (holder.kind === 'apiKey') {
      return holder.proof === proofOf(holder.id) ? apiKeys!.findById(holder.id)!.credential : undefined
    }
    const { kind, id, scopes, issuer } = holder
    return oidc && issuer === trusted ? { kind, id, scopes, mayActFor: false } : undefined
  }

  const find = (request: FastifyRequest): Session | undefined => {
    const opened = cookie.read(request)
    if (!opened || ended.has(opened.value.session)) {
      return undefined
    }
    const credential = credentialOf(opened.value)
    return credential && { ...credential, expiresAt: opened.until }
  }

  return {
    /** The session of a request, as long as it holds. */
    find,
    /**
     * The same for a request that relies on it.
     * @returns undefined when it has no cookie of a session
     * @throws Problem 401 when the session has ended; 403 for a change that no page of this service asks for
     */
    authenticate: (request: FastifyRequest): Session | undefined => {
      if (!cookie.isSent(request)) {
        return undefined
      }
      const session = find(request)
      // No failed attempt: a browser goes on sending its cookie by itself, and nobody can guess one.
      if (!session) {
        throw new Problem({ type: 'unauthorized', detail: 'The session has ended: sign in again.' })
      }
      if (!reading.includes(request.method) && sentBy(request, publicUrl) !== 'own') {
        throw new Problem({
          type: 'forbidden',
          detail: 'With the cookie of a session only pages of this service may change something: Origin, or Sec-Fetch-Site, must say so.',
        })
      }
      return session
    },
    /** Refuses a request from a page of another service: it could sign the user in as somebody else. @throws Problem 403 */
    rejectCrossSite: (request: FastifyRequest): void => {
      if (sentBy(request, publicUrl) === 'foreign') {
        throw new Problem({ type: 'forbidden', detail: 'Only pages of this service may begin or end a session in a browser.' })
      }
    },
    begin: (request: FastifyRequest, reply: FastifyReply, credential: Credential): Session => {
      const expiresAt = Math.min(Date.now() + maxSessionMs, credential.expiresAt ?? Infinity)
      cookie.write(request, reply, { ...holderOf(credential), session: randomUUID() }, expiresAt)
      return { ...credential, expiresAt }
    },
    end: (request: FastifyRequest, reply: FastifyReply): void => {
      const opened = cookie.read(request)
      if (opened) {
        ended.set(opened.value.session, true, { ttl: opened.until - Date.now() })
      }
      cookie.remove(request, reply)
    },
  }
}
export type SessionManager = ReturnType<typeof createSessionManager>

/**
 * Tells if a request comes from a page of this service (`own`) or of another (`foreign`). `unknown`: no header says so,
 * as with clients that are not browsers. `Sec-Fetch-Site` counts more than `Origin`: a proxy may have changed `Host`.
 * @param publicUrl how others reach the service, where that is set
 */
const sentBy = ({ headers, host }: FastifyRequest, publicUrl: string | undefined): 'own' | 'foreign' | 'unknown' => {
  const { origin, 'sec-fetch-site': site } = headers
  if (site !== undefined) {
    return site === 'same-origin' ? 'own' : 'foreign'
  }
  if (origin === undefined) {
    return 'unknown'
  }
  const page = URL.parse(origin)
  if (!page) {
    return 'foreign'
  }
  // Only the host: a proxy that ends TLS may not say that it did.
  return page.host === host?.toLowerCase() || page.origin === (publicUrl && new URL(publicUrl).origin) ? 'own' : 'foreign'
}
