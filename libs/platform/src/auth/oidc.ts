import { createRemoteJWKSet, customFetch, decodeJwt, errors, jwtVerify, type FetchImplementation, type JWTVerifyGetKey } from 'jose'
import { Problem } from '../problems/problem.js'
import { readAccessToken, rejectToken, toRejectedToken, type RejectedToken } from './access-token.js'
import type { Credential } from '../routes/credential.js'

/** Only asymmetric algorithms are allowed. With a shared secret, anyone who can verify a token can also sign one. */
const algorithms = ['RS256', 'PS256', 'ES256', 'ES384', 'EdDSA', 'Ed25519']
const discoveryTimeoutMs = 5_000
/** How long to wait before contacting the issuer again after a failed request. */
const failureCooldownMs = 1_000
const keyCacheMaxAgeMs = 600_000
/** The minimum time between two fetches of the key set. It applies even if many tokens with an unknown key ID arrive. */
const refetchCooldownMs = 30_000
/** How far the issuer's clock may be ahead of ours. Clients often use a token immediately after it is issued. */
const clockToleranceSeconds = 5

type RemoteKeySet = ReturnType<typeof createRemoteJWKSet>

/**
 * Finds the URL of the issuer's key set (OpenID Connect Discovery 1.0).
 * @throws Error if the issuer is unreachable, the document names another issuer, or the key set uses a less secure
 * protocol than the issuer.
 */
export const discoverJwksUrl = async (issuer: string): Promise<URL> => {
  const response = await fetch(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`, {
    signal: AbortSignal.timeout(discoveryTimeoutMs),
  })
  if (!response.ok) {
    throw new Error(`The issuer responded with status ${response.status}.`)
  }
  const document: unknown = await response.json()
  const { issuer: claimedIssuer, jwks_uri: jwksUri } = (document ?? {}) as { issuer?: unknown; jwks_uri?: unknown }
  if (claimedIssuer !== issuer) {
    throw new Error('The discovery document names a different issuer.')
  }
  const url = typeof jwksUri === 'string' ? URL.parse(jwksUri) : null
  if (!url || (url.protocol !== 'https:' && url.protocol !== new URL(issuer).protocol)) {
    throw new Error('jwks_uri is invalid or insecure.')
  }
  return url
}

/** Wraps `fetch` with a cooldown. After a request fails, further requests fail immediately until the cooldown ends. */
const createFetchWithCooldown = (): FetchImplementation => {
  let cooldownEndsAt = 0
  return async (url, options) => {
    if (performance.now() < cooldownEndsAt) {
      throw new Error('The token issuer was not contacted, because the previous request to it just failed. Try again shortly.')
    }
    try {
      const response = await fetch(url, options)
      if (response.ok) {
        return response
      }
      throw new Error(`The issuer responded with status ${response.status}.`)
    } catch (error) {
      cooldownEndsAt = performance.now() + failureCooldownMs
      throw error
    }
  }
}

/**
 * Verifies JWTs from one issuer for one audience. The issuer is not contacted until a token claims to be from it.
 *
 * The issuer's keys are found through its discovery document and cached. They are fetched again if a token names an unknown key. They are
 * also fetched again if a signature does not match, because some issuers replace a key but keep its ID.
 */
export const createOidcVerifier = (issuer: string, audience: string, permissionsClaim?: string) => {
  const keySetOptions = { cacheMaxAge: keyCacheMaxAgeMs, cooldownDuration: refetchCooldownMs, [customFetch]: createFetchWithCooldown() }
  let cachedKeySet: Promise<RemoteKeySet> | undefined
  const getKeySet = (): Promise<RemoteKeySet> =>
    (cachedKeySet ??= discoverJwksUrl(issuer)
      .then((url) => createRemoteJWKSet(url, keySetOptions))
      .catch((error: unknown) => {
        // Cache the failure briefly, so that a struggling issuer does not get a request for every token.
        setTimeout(() => (cachedKeySet = undefined), failureCooldownMs).unref()
        throw error
      }))

  /**
   * Calls `use` with the issuer's keys. An issuer outage is reported as 503 instead of 401, so that clients do not discard valid tokens.
   */
  const withKeySet = async <Result>(use: (keySet: RemoteKeySet) => Promise<Result>): Promise<Result> => {
    try {
      return await use(await getKeySet())
    } catch (error) {
      const isTokenError =
        error instanceof errors.JWKSNoMatchingKey ||
        error instanceof errors.JWKSMultipleMatchingKeys ||
        error instanceof errors.JOSENotSupported
      if (isTokenError) {
        throw error
      }
      throw new Problem({ type: 'issuer-unavailable', detail: "Could not fetch the token issuer's keys. Retry with the same token." })
    }
  }

  const getKey: JWTVerifyGetKey = (header, token) => withKeySet((keySet) => keySet(header, token))

  /** Fetches the issuer's keys again. Returns false without fetching if the last fetch was too recent. */
  const reloadKeys = (): Promise<boolean> =>
    withKeySet(async (keySet) => {
      if (keySet.coolingDown) {
        return false
      }
      await keySet.reload()
      return true
    })

  return {
    /**
     * @returns the credential, or the reason why the token is rejected.
     * @throws Problem 503 if the issuer's keys are not cached and cannot be fetched.
     */
    verify: async (token: string): Promise<Credential | RejectedToken> => {
      try {
        if (decodeJwt(token).iss !== issuer) {
          return rejectToken('The token is from a different issuer (iss).')
        }
        const options = { issuer, audience, algorithms, requiredClaims: ['exp', 'sub'], clockTolerance: clockToleranceSeconds }
        const { payload, protectedHeader } = await jwtVerify(token, getKey, options).catch(async (error: unknown) => {
          if (error instanceof errors.JWSSignatureVerificationFailed && (await reloadKeys())) {
            return jwtVerify(token, getKey, options)
          }
          throw error
        })
        // Check the expiry again without any tolerance. The clock tolerance is meant only for `nbf`, but jose also applies it to `exp`.
        if (payload.exp! * 1000 <= Date.now()) {
          return rejectToken('The token has expired (exp).')
        }
        return readAccessToken(protectedHeader.typ, payload, permissionsClaim)
      } catch (error) {
        if (error instanceof errors.JOSEError) {
          return toRejectedToken(error)
        }
        throw error
      }
    },
  }
}
export type OidcVerifier = ReturnType<typeof createOidcVerifier>
