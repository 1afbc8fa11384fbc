import { unescape } from 'node:querystring'
import type { CallbackRequest } from '#room'
import { signCallback, verifyCallbackSignature } from '../wire/index.js'

/** Half of the minute that a backend allows. The rest is a margin for its clock and for the delivery. */
const signatureLifetimeMs = 30_000

/**
 * Returns a callback's query string with a current `RequestTime` and `Sign`, and every other byte unchanged. Returns undefined if the
 * signature is at most 30 s old, or was never verified.
 * @param tokens The callback authentication tokens, beginning with the current one.
 * @param now The current time in Unix milliseconds.
 */
export const renewExpiredSignature = (
  { query, isVerified }: Pick<CallbackRequest, 'query' | 'isVerified'>,
  tokens: readonly string[],
  now: number,
): string | undefined => {
  const original = { sign: readParameter(query, 'sign'), requestTime: readParameter(query, 'requesttime') }
  const signedAt = Number(original.requestTime) * 1000
  const isExpired = now - signedAt > signatureLifetimeMs
  if (!isExpired || isVerified === false) {
    return undefined
  }
  // Releases up to 0.7.0 did not store `isVerified`, so only a matching token shows that their callbacks are authentic.
  const originalToken = tokens.find((token) => verifyCallbackSignature(original, [token], signedAt) === 'ok')
  const token = originalToken ?? (isVerified ? tokens[0] : undefined)
  if (token === undefined) {
    return undefined
  }
  const requestTime = String(Math.floor(now / 1000))
  return replaceSignature(query, signCallback(token, requestTime), requestTime)
}

/** @param name In lower case. The vendor's parameter names are case-insensitive. */
export const readParameter = (query: string, name: string): string | undefined =>
  Array.from(new URLSearchParams(query)).find(([other]) => other.toLowerCase() === name)?.[1]

/** Replaces the values of `Sign` and `RequestTime`, and keeps every other byte. */
export const replaceSignature = (query: string, sign: string, requestTime: string): string => {
  const newValues = new Map([
    ['requesttime', requestTime],
    ['sign', sign],
  ])
  const pairs = query.split('&').map((pair) => {
    const [name = ''] = pair.split('=')
    const value = newValues.get(unescape(name).toLowerCase())
    return value === undefined ? pair : `${name}=${value}`
  })
  return pairs.join('&')
}
