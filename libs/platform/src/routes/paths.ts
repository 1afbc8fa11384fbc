import type { FastifyRequest } from 'fastify'

/** Returns the path of `PUBLIC_URL`, such as `/ledger`. It is usually empty. The proxy strips it, so incoming requests never include it. */
export const getBasePath = (publicUrl: string | undefined): string =>
  publicUrl === undefined ? '' : new URL(publicUrl).pathname.replace(/\/$/, '')

const schemeAndHost = /^[a-z][a-z\d+.-]*:\/\/[^/]*/i
const callbackPathWithSecret = /^(\/callbacks\/live)\/.*/
const encodedCallbackPath = /^(\/callbacks)\/.*%.*/
const encodedFirstSegment = /^\/[^/]*%.*/

/**
 * Returns a request's path in a form that is safe to log and display. It removes the secret from the callback path. It drops the query
 * string, which may contain a signature. It also truncates a path that could be a percent-encoded form of the callback path.
 * @param url The request target as received. HTTP allows either a path or an absolute URL.
 */
export const toRedactedPath = (url: string): string =>
  (url.replace(schemeAndHost, '').split('?')[0] || '/')
    .replace(callbackPathWithSecret, '$1/…')
    .replace(encodedCallbackPath, '$1/…')
    .replace(encodedFirstSegment, '/…')

const invalidPathCharacters = /%(?![\da-f]{2})|[^\w.~!$&'()*+,;=:@/%-]/gi

/**
 * Converts a path to a valid URI reference (RFC 3986) by percent-encoding invalid characters. Leading slashes are collapsed into one,
 * because `//` would introduce a host name.
 */
export const toUriReference = (path: string): string =>
  path
    .replace(/^\/{2,}/, '/')
    // Node represents each byte of a URL as one character.
    .replace(invalidPathCharacters, (char) =>
      char <= '\xff' ? `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}` : encodeURIComponent(char),
    )

/** Describes a request for the log. */
export const describeRequest = ({ id, method, url }: Pick<FastifyRequest, 'id' | 'method' | 'url'>) => ({
  id,
  method,
  path: toRedactedPath(url),
})
