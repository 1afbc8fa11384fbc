import type { FastifyRequest } from 'fastify'

/**
 * The path below which others reach the service, such as `/ledger`; empty as a rule. A proxy takes it off, so no request has it.
 * @param publicUrl `PUBLIC_URL`
 */
export const getBasePath = (publicUrl: string | undefined): string =>
  publicUrl === undefined ? '' : new URL(publicUrl).pathname.replace(/\/$/, '')

const authority = /^[a-z][a-z\d+.-]*:\/\/[^/]*/i
const callbackSecret = /^(\/callbacks\/live)\/.*/
const oddCallback = /^(\/callbacks)\/.*%.*/
const oddBeginning = /^\/[^/]*%.*/

/**
 * A request's path as it may be logged and shown: no query (it may hold a signature), no path secret. A callback's path
 * spelled with escapes is cut at once: routers read through them, this does not.
 * @param url as it came: a path, or a whole address, which HTTP allows too.
 */
export const toRedactedPath = (url: string): string =>
  (url.replace(authority, '').split('?')[0] || '/').replace(callbackSecret, '$1/…').replace(oddCallback, '$1/…').replace(oddBeginning, '/…')

const notInPath = /%(?![\da-f]{2})|[^\w.~!$&'()*+,;=:@/%-]/gi

/**
 * A path as a URI reference (RFC 3986): what may not stand there is percent-encoded. Two slashes at the beginning become one:
 * they would name a host.
 */
export const toUriReference = (path: string): string =>
  path
    .replace(/^\/{2,}/, '/')
    // Node gives the bytes of an address as a character each.
    .replace(notInPath, (char) =>
      char <= '\xff' ? `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}` : encodeURIComponent(char),
    )

/** Describes a request for the log. */
export const describeRequest = ({ id, method, url }: Pick<FastifyRequest, 'id' | 'method' | 'url'>) => ({
  id,
  method,
  path: toRedactedPath(url),
})
