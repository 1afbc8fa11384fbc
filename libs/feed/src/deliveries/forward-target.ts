import { createHash } from 'node:crypto'

/** The name of a forward target in metrics, logs, and the API. It omits the query, which may contain a secret. */
export const getForwardTargetName = (url: string): string =>
  `${new URL(url).host.replaceAll(/[^\w.-]/g, '-')}-${createHash('sha256').update(url).digest('hex').slice(0, 8)}`

/** Appends the vendor's query to the URL of a forward target. */
export const appendQuery = (url: string, query: string): string => url + (query && (url.includes('?') ? '&' : '?') + query)
