import { createHmac, timingSafeEqual } from 'node:crypto'
import { deflateSync, inflateSync } from 'node:zlib'

/** The signed content of a version 2.0 UserSig (see https://trtc.io/document/69883). */
export interface UserSigClaims {
  readonly sdkAppId: number
  /** The account to authenticate. For REST calls, this must be an App admin. */
  readonly identifier: string
  /** The issue time in Unix seconds. */
  readonly time: number
  /** The lifetime in seconds. Despite its name, this is a duration, not a date. */
  readonly expire: number
}

export type UserSigVerdict = 'ok' | 'expired' | 'bad-signature' | 'malformed' | 'identifier-mismatch' | 'sdkappid-mismatch'

/** The maximum size of a UserSig after decompression. Every valid UserSig is smaller. */
const maxInflatedBytes = 16_384

/**
 * Creates a UserSig, the signature that authenticates calls to the vendor (see https://trtc.io/document/69883). It consists of the claims
 * and their HMAC-SHA256 as JSON, compressed with zlib and encoded in the vendor's Base64 variant. It needs no escaping in a query string.
 * @param secretKey The application's key as shown in the vendor's console. It is used as a string and is not hex-decoded.
 * @throws RangeError if a numeric claim is not an integer, because a value such as `NaN` would be signed as text
 */
export const signUserSig = ({ secretKey, ...claims }: UserSigClaims & { readonly secretKey: string }): string => {
  for (const name of ['sdkAppId', 'time', 'expire'] as const) {
    if (!Number.isSafeInteger(claims[name])) {
      throw new RangeError(`${name} of a UserSig must be an integer`)
    }
  }
  const content = {
    'TLS.ver': '2.0',
    'TLS.identifier': claims.identifier,
    'TLS.sdkappid': claims.sdkAppId,
    'TLS.time': claims.time,
    'TLS.expire': claims.expire,
    'TLS.sig': computeHmac(claims, secretKey).toString('base64'),
  }
  return toVendorBase64(deflateSync(JSON.stringify(content)))
}

/**
 * Decodes a UserSig without verifying it. Returns undefined if it is malformed. `sig` is the HMAC-SHA256 in standard Base64. `userbuf`
 * appears only in signatures for private rooms.
 */
export const readUserSig = (userSig: string) => {
  if (!/^[A-Za-z0-9*\-_]+$/.test(userSig)) {
    return undefined
  }
  const content = inflateJson(userSig) as Readonly<Record<string, unknown>> | null | undefined
  const readField = (name: string): unknown => content?.[`TLS.${name}`]
  const [version, identifier, sig, userbuf] = ['ver', 'identifier', 'sig', 'userbuf'].map(readField)
  const [sdkAppId, time, expire] = ['sdkappid', 'time', 'expire'].map(readField)
  if (version !== '2.0' || typeof identifier !== 'string' || typeof sig !== 'string') {
    return undefined
  }
  if (!isInteger(sdkAppId) || !isInteger(time) || !isInteger(expire)) {
    return undefined
  }
  if (userbuf !== undefined && typeof userbuf !== 'string') {
    return undefined
  }
  return { identifier, sdkAppId, time, expire, sig, userbuf }
}

/**
 * Verifies a UserSig the way the vendor does: first the signature, then the claims.
 * @param expected.now Unix milliseconds
 */
export const verifyUserSig = (
  userSig: string,
  expected: { readonly secretKey: string; readonly sdkAppId: number; readonly identifier: string; readonly now: number },
): UserSigVerdict => {
  const decoded = readUserSig(userSig)
  if (!decoded) {
    return 'malformed'
  }
  const actualSig = Buffer.from(decoded.sig, 'base64')
  const expectedSig = computeHmac(decoded, expected.secretKey, decoded.userbuf)
  if (actualSig.length !== expectedSig.length || !timingSafeEqual(actualSig, expectedSig)) {
    return 'bad-signature'
  }
  if (decoded.sdkAppId !== expected.sdkAppId) {
    return 'sdkappid-mismatch'
  }
  if (decoded.identifier !== expected.identifier) {
    return 'identifier-mismatch'
  }
  return expected.now >= (decoded.time + decoded.expire) * 1000 ? 'expired' : 'ok'
}

const computeHmac = ({ identifier, sdkAppId, time, expire }: UserSigClaims, secretKey: string, userbuf?: string): Buffer => {
  const lines = [`TLS.identifier:${identifier}`, `TLS.sdkappid:${sdkAppId}`, `TLS.time:${time}`, `TLS.expire:${expire}`]
  if (userbuf !== undefined) {
    lines.push(`TLS.userbuf:${userbuf}`)
  }
  return createHmac('sha256', secretKey)
    .update(lines.map((line) => `${line}\n`).join(''))
    .digest()
}

/** Encodes bytes in the vendor's Base64 variant, which uses different characters than RFC 4648 base64url. */
const toVendorBase64 = (bytes: Buffer): string => bytes.toString('base64').replaceAll('+', '*').replaceAll('/', '-').replaceAll('=', '_')

const inflateJson = (userSig: string): unknown => {
  const base64 = userSig.replaceAll('*', '+').replaceAll('-', '/').replaceAll('_', '=')
  try {
    return JSON.parse(inflateSync(Buffer.from(base64, 'base64'), { maxOutputLength: maxInflatedBytes }).toString('utf8'))
  } catch {
    return undefined
  }
}

const isInteger = (value: unknown): value is number => Number.isSafeInteger(value)
