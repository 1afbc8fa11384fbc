import { createRemoteJWKSet, customFetch, decodeJwt, errors, jwtVerify, type FetchImplementation, type JWTVerifyGetKey } from 'jose'
import { Problem } from '../problems/problem.js'
import { readAccessToken, toRejectedToken, rejectToken, type RejectedToken } from './access-token.js'
import type { Credential } from './credential.js'

/** Only asymmetric algorithms: with a shared-secret one anybody who can verify could also sign. */
const algorithms = ['RS256', 'PS256', 'ES256', 'ES384', 'EdDSA', 'Ed25519']
/** Milliseconds. Keys that are known are used for ten minutes, and for an unknown one the issuer is asked twice a minute at most. */
const waits = { discovery: 5_000, afterFailure: 1_000, untilOld: 600_000, betweenLooks: 30_000 }
/** Seconds that the issuer's clock may be ahead: a token is often used the moment that it was made. */
const aheadSeconds = 5

type RemoteKeys = ReturnType<typeof createRemoteJWKSet>

/**
 * Asks an issuer where its keys are (OpenID Connect Discovery 1.0).
 * @throws Error when it cannot be asked, speaks for another issuer, or sends its keys over a less safe way than its own.
 */
const discoverKeys = async (issuer: string): Promise<URL> => {
  const response = await fetch(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`, {
    signal: AbortSignal.timeout(waits.discovery),
  })
  if (!response.ok) {
    throw new Error(`the issuer answered ${response.status}`)
  }
  const found: unknown = await response.json()
  const { issuer: named, jwks_uri: address } = (found ?? {}) as { issuer?: unknown; jwks_uri?: unknown }
  if (named !== issuer) {
    throw new Error('the discovery document speaks for another issuer')
  }
  const url = typeof address === 'string' ? URL.parse(address) : null
  if (!url || (url.protocol !== 'https:' && url.protocol !== new URL(issuer).protocol)) {
    throw new Error('jwks_uri cannot be used')
  }
  return url
}

/** A `fetch` that fails at once for a while after a failure, however many tokens come in that time. */
const fetchWithCooldown = (): FetchImplementation => {
  let coolsDownUntil = 0
  return async (address, options) => {
    if (performance.now() < coolsDownUntil) {
      throw new Error('it could not be asked a moment ago')
    }
    try {
      const response = await fetch(address, options)
      if (response.ok) {
        return response
      }
      throw new Error(`it answered ${response.status}`)
    } catch (error) {
      coolsDownUntil = performance.now() + waits.afterFailure
      throw error
    }
  }
}

/**
 * Accepts JWTs of one issuer for one audience. The issuer's keys are found by its discovery document, cached, and fetched
 * again when a token names an unknown one or its signature does not fit: some issuers replace a key and keep its name.
 * The issuer is not contacted before the first token that claims to be from it.
 */
export const createOidcVerifier = (issuer: string, audience: string) => {
  const caching = { cacheMaxAge: waits.untilOld, cooldownDuration: waits.betweenLooks, [customFetch]: fetchWithCooldown() }
  let keys: Promise<RemoteKeys> | undefined
  const findKeys = (): Promise<RemoteKeys> =>
    (keys ??= discoverKeys(issuer)
      .then((address) => createRemoteJWKSet(address, caching))
      .catch((error: unknown) => {
        // The tokens of the next moment share the failure: an issuer in trouble is not asked for each of them.
        setTimeout(() => (keys = undefined), waits.afterFailure).unref()
        throw error
      }))

  /** Tells a wrong token from an unavailable issuer: a client must not discard a good token. */
  const askIssuer = async <Result>(ask: (keys: RemoteKeys) => Promise<Result>): Promise<Result> => {
    try {
      return await ask(await findKeys())
    } catch (error) {
      if (error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWKSMultipleMatchingKeys) {
        throw error
      }
      if (error instanceof errors.JOSENotSupported) {
        throw error
      }
      throw new Problem({ type: 'issuer-unavailable', detail: 'The issuer of the token cannot be asked for its keys at the moment.' })
    }
  }

  const getKey: JWTVerifyGetKey = (header, token) => askIssuer((known) => known(header, token))
  /** @returns whether there may be other keys now */
  const renewKeys = (): Promise<boolean> =>
    askIssuer(async (known) => {
      if (known.coolingDown) {
        return false
      }
      await known.reload()
      return true
    })

  return {
    /**
     * @returns the credential, or why the token is not taken.
     * @throws Problem 503 when the issuer's keys are not known and cannot be had.
     */
    verify: async (token: string): Promise<Credential | RejectedToken> => {
      try {
        if (decodeJwt(token).iss !== issuer) {
          return rejectToken('The token is of another issuer (iss).')
        }
        const rules = { issuer, audience, algorithms, requiredClaims: ['exp', 'sub'], clockTolerance: aheadSeconds }
        const { payload, protectedHeader } = await jwtVerify(token, getKey, rules).catch(async (error: unknown) => {
          if (error instanceof errors.JWSSignatureVerificationFailed && (await renewKeys())) {
            return jwtVerify(token, getKey, rules)
          }
          throw error
        })
        // jose applies its tolerance to the expiry as well as to the beginning.
        if (payload.exp! * 1000 <= Date.now()) {
          return rejectToken('The token has expired (exp).')
        }
        return readAccessToken(protectedHeader.typ, payload)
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
