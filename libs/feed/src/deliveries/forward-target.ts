import { createHash } from 'node:crypto'

/** Returns a forwarding target's name for metrics, logs, and the API. It omits the query string, which may contain a secret. */
export const getForwardingTargetName = (url: string): string =>
  `${new URL(url).host.replaceAll(/[^\w.-]/g, '-')}-${createHash('sha256').update(url).digest('hex').slice(0, 8)}`

/** Appends the query string of the vendor's request to the URL of a forwarding target. */
export const appendQueryString = (url: string, query: string): string => url + (query && (url.includes('?') ? '&' : '?') + query)
