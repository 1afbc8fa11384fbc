import { errors, type JWTPayload } from 'jose'
import { scopes, type Credential } from '../routes/credential.js'
import { defaultPermissionsClaims } from './permissions-claims.js'

/** The maximum length of the `sub` claim, as set by OpenID Connect. */
const maxSubjectBytes = 255
const maxNameBytes = 255
const accessTokenTypes = ['jwt', 'at+jwt']
/** In order of preference. Two people can have the same `name`. */
const nameClaims = ['email', 'preferred_username', 'name']

export interface RejectedToken {
  /** Why the token was rejected. This text is sent to the client and logged. It never contains quotes, backslashes, or token content. */
  readonly refused: string
}

export const rejectToken = (reason: string): RejectedToken => ({ refused: reason })

/**
 * Converts a token to a credential, after its signature, issuer, audience, and times have been verified.
 *
 * Issuers sign ID tokens and logout tokens with the same keys as access tokens, so the type must be checked too. A token that is bound
 * to its holder's key (`cnf`) is rejected, because it is not a bearer token.
 * @param permissionsClaim The only claim that grants scopes (OIDC_PERMISSIONS_CLAIM).
 */
export const readAccessToken = (typ: unknown, payload: JWTPayload, permissionsClaim?: string): Credential | RejectedToken => {
  if (!isAccessTokenType(typ)) {
    return rejectToken('The token is not an access token (typ).')
  }
  if ('at_hash' in payload || 'c_hash' in payload) {
    return rejectToken('The token is an ID token (it has at_hash or c_hash). Send the access token instead.')
  }
  if ('cnf' in payload) {
    return rejectToken('Sender-constrained tokens (cnf) are not supported. Send a bearer token.')
  }
  const sub: unknown = payload.sub
  if (typeof sub !== 'string' || sub === '' || Buffer.byteLength(sub) > maxSubjectBytes || /\p{Cc}/u.test(sub)) {
    return rejectToken(`The subject of the token (sub) must be a string of 1 to ${maxSubjectBytes} bytes without control characters.`)
  }
  const permissionsClaims = permissionsClaim === undefined ? defaultPermissionsClaims : [permissionsClaim]
  const granted = new Set(permissionsClaims.flatMap((claim) => parseScopeClaim(findClaim(payload, claim))))
  return {
    kind: 'oidc',
    id: sub,
    name: readPersonName(payload),
    scopes: scopes.filter((scope) => granted.has(scope)),
    mayActFor: false,
    expiresAt: payload.exp! * 1000,
  }
}

/** Finds a claim by a path such as `realm_access.roles`. A dot can also be part of a key, as in `https://example.org/roles`. */
const findClaim = (claims: unknown, path: string): unknown => {
  const entries = typeof claims === 'object' && claims !== null ? Object.entries(claims) : []
  return entries
    .filter(([key]) => `${path}.`.startsWith(`${key}.`))
    .map(([key, value]: [string, unknown]) => (key === path ? value : findClaim(value, path.slice(key.length + 1))))
    .find((value) => value !== undefined)
}

/** Returns the most specific name in the tokens. Characters that could break a line or reverse the text next to the name are removed. */
export const readPersonName = (...payloads: readonly JWTPayload[]): string | undefined =>
  nameClaims
    .flatMap((claim) => payloads.map((payload) => payload[claim]))
    .filter((value) => typeof value === 'string')
    .map((value) =>
      value
        .toWellFormed()
        .replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ')
        .trim(),
    )
    .find((name) => name !== '' && Buffer.byteLength(name) <= maxNameBytes)

/**
 * Checks a token's `typ` header. The `application/` prefix is optional (RFC 7515, section 4.1.9). Issuers that predate RFC 9068 omit the
 * header or send `JWT`.
 */
const isAccessTokenType = (typ: unknown): boolean =>
  typ === undefined || (typeof typ === 'string' && accessTokenTypes.includes(typ.toLowerCase().replace(/^application\//, '')))

/** Parses a token's scope claim. Some issuers send an array, and others send a space-separated string. */
const parseScopeClaim = (claim: unknown): readonly unknown[] => {
  if (typeof claim === 'string') {
    return claim.split(' ')
  }
  return Array.isArray(claim) ? claim : []
}

const reasonsByErrorCode: Readonly<Record<string, string>> = {
  ERR_JWT_EXPIRED: 'The token has expired (exp).',
  ERR_JWS_SIGNATURE_VERIFICATION_FAILED: 'The signature of the token is invalid.',
  ERR_JWKS_NO_MATCHING_KEY: 'The issuer has no signing key that matches the key ID and algorithm of the token (kid, alg).',
  ERR_JWKS_MULTIPLE_MATCHING_KEYS: 'The token must identify its signing key (kid).',
  ERR_JOSE_ALG_NOT_ALLOWED: 'The signing algorithm (alg) of the token is not supported.',
  ERR_JOSE_NOT_SUPPORTED: 'The token uses an unsupported algorithm (alg) or requires an unknown extension (crit).',
}
const reasonsByClaim: Readonly<Record<string, string>> = {
  aud: 'The token was issued for a different audience (aud).',
  nbf: 'The token is not valid yet (nbf). Check the clocks of the issuer and this service.',
}

export const toRejectedToken = (error: errors.JOSEError): RejectedToken => {
  if (!(error instanceof errors.JWTClaimValidationFailed)) {
    return rejectToken(reasonsByErrorCode[error.code] ?? 'The token is malformed.')
  }
  const specificReason = error.reason === 'check_failed' ? reasonsByClaim[error.claim] : undefined
  return rejectToken(specificReason ?? `The ${error.claim} claim of the token is missing or invalid.`)
}
