import { createHash } from 'node:crypto'

/** Returns a forwarding target's name for metrics, logs, and the API. It omits the query string, which may contain a secret. */
export const getForwardingTargetName = (url: string): string =>
  `${new URL(url).host.replaceAll(/[^\w.-]/g, '-')}-${createHash('sha256').update(url).digest('hex').slice(0, 8)}`

/** Appends the query string of the vendor's request to the URL of a forwarding target. */
export const appendQueryString = (url: string, query: string): string => url + (query && (url.includes('?') ? '&' : '?') + query)

/** A target whose backlog another target took over. */
export type Predecessor = { readonly name: string; readonly replacedAt: string }

export interface TargetIdentity {
  readonly name: string
  readonly predecessors?: readonly Predecessor[] | undefined
}

/**
 * Lists the names under which a target may have accepted a callback from the inbox. A former name counts only for callbacks from before
 * the replacement, because its URL can return as a separate target.
 */
export const listTargetNames = ({ name, predecessors = [] }: TargetIdentity, receivedAt = ''): readonly string[] => [
  name,
  ...predecessors.filter(({ replacedAt }) => receivedAt <= replacedAt).map((predecessor) => predecessor.name),
]
