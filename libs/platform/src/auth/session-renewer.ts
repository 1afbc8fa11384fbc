import { LRUCache } from 'lru-cache'
import { Problem } from '../problems/problem.js'
import type { AuthorizationCodeFlow } from './code-flow.js'
import type { Scope } from '../routes/credential.js'
import type { OidcVerifier } from './oidc.js'
import { createSealer } from './sealer.js'

const maxCachedSessions = 10_000
/** How long a session waits before it contacts the issuer again after a failure. */
const failureCooldownMs = 2_000
/** Some issuers' tokens last a day. A disabled user must lose access much sooner. */
const maxGrantMs = 5 * 60_000
const maxClockDifferenceMs = 60_000

/** The issuer's latest decision about a session. */
export interface Grant {
  /** Counts the issuer's responses, so that the newest copy of a grant can be recognized. */
  readonly generation: number
  readonly scopes: readonly Scope[]
  /** When the issuer must be asked again, in Unix milliseconds. */
  readonly expiresAt: number
  /** Undefined once the issuer has refused to renew the session. */
  readonly refreshToken: string | undefined
}

export interface RenewableSession {
  readonly sessionId: string
  /** The `sub` claim, which a renewal must not change. */
  readonly subject: string
  /** Encrypts the session's shared grants. Only the cookie has it, so neither the store nor a backup reveals a refresh token. */
  readonly secret: string
}

/** Shares sealed grants between instances. No method throws, so each instance renews on its own while the store is unavailable. */
export interface SharedGrants {
  /** Waits while another instance renews the session. `tryLock` returns false if another instance has acted since this read. */
  read(sessionId: string): Promise<{ readonly sealed: string; tryLock(): Promise<boolean> }>
  /** Also releases the lock. */
  save(sessionId: string, sealed: string): Promise<void>
}

interface SessionRenewerOptions {
  readonly refresh: AuthorizationCodeFlow['refresh']
  readonly verify: OidcVerifier['verify']
  /** Undefined if this is the only instance. */
  readonly sharedGrants: SharedGrants | undefined
  readonly onError: (error: Error) => void
  /** Called when a renewal ends a session. */
  readonly onRefused: (reason: string) => void
}

/** Returns the `expiresAt` of a grant for a new access token. */
export const limitGrant = (tokenExpiresAt: number): number => Math.min(tokenExpiresAt, Date.now() + maxGrantMs)

/** A grant that ends too far ahead was dated by a wrong clock. It counts as expired, so that a disabled user still loses access soon. */
export const hasGrantExpired = (expiresAt: number): boolean =>
  expiresAt <= Date.now() || expiresAt > Date.now() + maxGrantMs + maxClockDifferenceMs

const isDue = ({ expiresAt, refreshToken }: Grant): boolean => refreshToken !== undefined && hasGrantExpired(expiresAt)

/** On a tie, `other` wins, because the copy in a cookie can lack its refresh token. */
const pickNewest = (grant: Grant, other: Grant | undefined): Grant => (other && other.generation >= grant.generation ? other : grant)

/**
 * Renews OIDC sessions with their refresh tokens. Many issuers revoke a session if a refresh token is used twice. A browser sends an
 * outdated cookie in parallel requests, so all of these share one renewal, on every instance.
 */
export class SessionRenewer {
  readonly #options: SessionRenewerOptions
  readonly #cache = new LRUCache<string, { readonly grant: Grant; readonly retryAt?: number }>({ max: maxCachedSessions })
  readonly #inFlight = new Map<string, Promise<Grant>>()

  constructor(options: SessionRenewerOptions) {
    this.#options = options
  }

  async save({ sessionId, secret }: RenewableSession, grant: Grant): Promise<void> {
    this.#cache.set(sessionId, { grant, retryAt: isDue(grant) ? Date.now() + failureCooldownMs : 0 })
    await this.#options.sharedGrants?.save(sessionId, await createSealer<Grant>(secret, 'grant').seal(grant))
  }

  /**
   * Returns the grant that succeeds an expired one, or undefined if the session has ended.
   * @throws Problem 503 if the issuer is unavailable.
   */
  async renew(session: RenewableSession, expired: Grant): Promise<Grant | undefined> {
    const { sessionId } = session
    const renewal = this.#inFlight.get(sessionId) ?? this.#findOrRequest(session, expired).finally(() => this.#inFlight.delete(sessionId))
    this.#inFlight.set(sessionId, renewal)
    const grant = await renewal
    if (isDue(grant)) {
      throw new Problem({ type: 'issuer-unavailable', detail: 'Could not renew the session at the identity provider. Try again shortly.' })
    }
    return grant.refreshToken === undefined ? undefined : grant
  }

  async #findOrRequest(session: RenewableSession, expired: Grant): Promise<Grant> {
    const cached = this.#cache.get(session.sessionId)
    let grant = pickNewest(expired, cached?.grant)
    if (!hasGrantExpired(grant.expiresAt) || Date.now() < (cached?.retryAt ?? 0)) {
      return grant
    }
    for (let isLocked = false; !isLocked;) {
      const shared = await this.#options.sharedGrants?.read(session.sessionId)
      grant = pickNewest(grant, shared && (await createSealer<Grant>(session.secret, 'grant').unseal(shared.sealed)))
      if (!isDue(grant)) {
        this.#cache.set(session.sessionId, { grant })
        return grant
      }
      isLocked = (await shared?.tryLock()) ?? true
    }
    grant = await this.#request(session.subject, grant)
    await this.save(session, grant)
    return grant
  }

  /** If the issuer is unavailable, the result is still due for renewal. */
  async #request(subject: string, expired: Grant): Promise<Grant> {
    const { refresh, verify, onError, onRefused } = this.#options
    let grant = expired
    const endSession = (reason: string): Grant => {
      onRefused(reason)
      return { ...expired, generation: expired.generation + 1, refreshToken: undefined }
    }
    try {
      const tokens = await refresh(expired.refreshToken!)
      if ('refused' in tokens) {
        return endSession(tokens.refused)
      }
      // The old refresh token is used up, so keep the new one even if the issuer's keys cannot be fetched now.
      grant = { ...expired, generation: expired.generation + 1, refreshToken: tokens.refreshToken }
      const credential = await verify(tokens.accessToken)
      if ('refused' in credential) {
        return endSession(credential.refused)
      }
      if (credential.id !== subject) {
        return endSession('The new token belongs to another person.')
      }
      return { ...grant, scopes: credential.scopes, expiresAt: limitGrant(credential.expiresAt!) }
    } catch (error) {
      onError(error as Error)
      return grant
    }
  }
}
