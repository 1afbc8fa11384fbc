import { errors, type JWTPayload } from 'jose'
import { scopes, type Credential } from './credential.js'

/** OpenID Connect's own limit for `sub`. */
const maxSubject = 255
const accessTokenTypes = ['jwt', 'at+jwt']

/**
 * Reads a token whose signature, issuer, audience and times are right. Issuers sign other things than access tokens with the
 * same keys: ID tokens, logout tokens. And one that is bound to a key of its holder (`cnf`) is no bearer token.
 */
export const readAccessToken = (typ: unknown, payload: JWTPayload): Credential | RejectedToken => {
  if (!isAccessTokenType(typ)) {
    return rejectToken('The token is not an access token (typ).')
  }
  if ('at_hash' in payload || 'c_hash' in payload) {
    return rejectToken('The token is an ID token (it has at_hash or c_hash): send the access token.')
  }
  if ('cnf' in payload) {
    return rejectToken('The token is bound to a key of its holder (cnf), which this service cannot check.')
  }
  const sub: unknown = payload.sub
  if (typeof sub !== 'string' || sub === '' || Buffer.byteLength(sub) > maxSubject || /\p{Cc}/u.test(sub)) {
    return rejectToken(`The token must name its subject (sub): a text of 1 to ${maxSubject} bytes without control characters.`)
  }
  const granted = new Set([payload['scope'], payload['scp'], payload['permissions'], payload['roles']].flatMap(namesIn))
  return { kind: 'oidc', id: sub, scopes: scopes.filter((scope) => granted.has(scope)), mayActFor: false, expiresAt: payload.exp! * 1000 }
}

/** `application/` may be left out (RFC 7515, section 4.1.9), and issuers older than RFC 9068 say nothing, or `JWT`. */
const isAccessTokenType = (typ: unknown): boolean =>
  typ === undefined || (typeof typ === 'string' && accessTokenTypes.includes(typ.toLowerCase().replace(/^application\//, '')))

/** Issuers differ in whether they write a list, or a text with blanks between. */
const namesIn = (claim: unknown): readonly unknown[] => (typeof claim === 'string' ? claim.split(' ') : Array.isArray(claim) ? claim : [])

/** A token that is not taken, and why: for its owner and for the log. Holds nothing of the token, and no quotes or backslashes. */
export interface RejectedToken {
  readonly refused: string
}

export const rejectToken = (refused: string): RejectedToken => ({ refused })

const byCode: Readonly<Record<string, string>> = {
  ERR_JWT_EXPIRED: 'The token has expired (exp).',
  ERR_JWS_SIGNATURE_VERIFICATION_FAILED: 'The signature of the token is not valid.',
  ERR_JWKS_NO_MATCHING_KEY: 'The issuer publishes no key of that name and algorithm (kid, alg).',
  ERR_JWKS_MULTIPLE_MATCHING_KEYS: 'The token must name the key that it was signed with (kid).',
  ERR_JOSE_ALG_NOT_ALLOWED: 'The algorithm of the token is not accepted (alg).',
  ERR_JOSE_NOT_SUPPORTED: 'The algorithm of the token is not accepted (alg), or its header demands an unknown extension (crit).',
}
const byClaim: Readonly<Record<string, string>> = {
  aud: 'The token is for another audience (aud).',
  nbf: 'The token is not valid yet (nbf): the clocks may differ.',
}

export const toRejectedToken = (error: errors.JOSEError): RejectedToken => {
  if (!(error instanceof errors.JWTClaimValidationFailed)) {
    return rejectToken(byCode[error.code] ?? 'The token is malformed.')
  }
  const { reason, claim } = error
  return rejectToken((reason === 'check_failed' && byClaim[claim]) || `The token has no usable ${claim}.`)
}
