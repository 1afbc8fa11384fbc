import type { IncomingMessage } from 'node:http'
import { unescape } from 'node:querystring'

/** The parts of a callback, besides its body, that are needed to forward it. */
export interface QueryAndHeaders {
  /** The query string, without the `?`. */
  readonly query: string
  readonly headers: Readonly<Record<string, string>>
}

/** Headers that are not forwarded: hop-by-hop headers, cookies, and headers that the outgoing request sets itself. */
const unforwardedHeader = /^(host|connection|keep-alive|proxy-.*|te|trailer|transfer-encoding|upgrade|expect|content-length|cookie)$/i

/** Returns true for a copy from a trial's mirror. The backend already has the original, so the copy is never forwarded. */
export const isMirrorCopy = ({ headers }: QueryAndHeaders): boolean =>
  Object.entries(headers).some(([name, value]) => name.toLowerCase() === 'room-ledger-mirror' && value === 'no-forward')

/** A proxy can repeat the URL in a header, such as `X-Original-URL`, and may percent-encode it or change its case. */
const containsSecret = (value: string, pathSecrets: readonly string[]): boolean =>
  pathSecrets.some((secret) => unescape(value).toLowerCase().includes(secret.toLowerCase()))

/**
 * Returns the query string and the headers as the vendor sent them, preserving their case. A header that has one of the path secrets is
 * left out, because backends and auditors must not learn them.
 */
export const readQueryAndHeaders = ({ url = '', rawHeaders }: IncomingMessage, pathSecrets: readonly string[]): QueryAndHeaders => {
  const headers = new Map<string, string>()
  for (let index = 0; index < rawHeaders.length; index += 2) {
    const name = rawHeaders[index]!
    const value = rawHeaders[index + 1]!
    if (!unforwardedHeader.test(name) && !containsSecret(value, pathSecrets)) {
      headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value)
    }
  }
  return { query: url.split('?').slice(1).join('?'), headers: Object.fromEntries(headers) }
}
