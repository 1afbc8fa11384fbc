import { hash } from 'node:crypto'
import type { CallbackRequest } from '#room'
import { signCallback } from '../wire/index.js'
import { readParameter, renewExpiredSignature, replaceSignature } from './renew-signature.js'

type SignedRequest = Pick<CallbackRequest, 'query' | 'headers' | 'isVerified'>

const placeholderPattern = /^omitted-(\d+)-[0-9a-f]{8}$/

/** The hash tells which token signed a callback, and is of no use for sending one. */
const toPlaceholder = (sign: string, requestTime: string): string => `omitted-${requestTime}-${hash('sha256', sign).slice(0, 8)}`

/** A proxy can repeat the URL in a header, such as `X-Original-URL`. */
const replaceInHeaders = (headers: SignedRequest['headers'], oldText: string, newText: string): SignedRequest['headers'] =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, value.replaceAll(oldText, newText)]))

/**
 * Replaces a verified `Sign` with a placeholder, because whoever reads the ledger could otherwise send callbacks with it. An unverified one
 * stays, because the ledger has no token to compute it again.
 */
export const omitSignature = <Request extends SignedRequest>(request: Request): Request => {
  const sign = readParameter(request.query, 'sign')
  const requestTime = readParameter(request.query, 'requesttime')
  if (!request.isVerified || !sign || !requestTime) {
    return request
  }
  const placeholder = toPlaceholder(sign, requestTime)
  // With a time of 0, an instance of release 0.14.0 takes the signature as expired and renews it, instead of sending the placeholder.
  const query = replaceSignature(request.query, placeholder, '0')
  return { ...request, query, headers: replaceInHeaders(request.headers, sign, placeholder) }
}

const restoreSignature = (request: SignedRequest, tokens: readonly string[]): SignedRequest => {
  const [placeholder, requestTime] = placeholderPattern.exec(readParameter(request.query, 'sign') ?? '') ?? []
  if (!request.isVerified || placeholder === undefined || requestTime === undefined) {
    return request
  }
  const candidates = tokens.map((token) => signCallback(token, requestTime))
  const sign = candidates.find((candidate) => toPlaceholder(candidate, requestTime) === placeholder) ?? candidates[0]
  if (sign === undefined) {
    return request
  }
  const query = replaceSignature(request.query, sign, requestTime)
  return { ...request, query, headers: replaceInHeaders(request.headers, placeholder, sign) }
}

/**
 * Returns the query string and the headers to forward a stored callback with: those that the vendor sent, with a signature that is current.
 * @param tokens The callback authentication tokens, beginning with the current one.
 * @param now The current time in Unix milliseconds.
 */
export const signForForwarding = (
  stored: SignedRequest,
  tokens: readonly string[],
  now: number,
): Pick<SignedRequest, 'query' | 'headers'> => {
  const original = restoreSignature(stored, tokens)
  return { query: renewExpiredSignature(original, tokens, now) ?? original.query, headers: original.headers }
}
