import { LRUCache } from 'lru-cache'
import { toClientNetwork } from '../http/ip-addresses.js'
import { Problem } from '../problems/problem.js'

const windowMs = 60_000
/** Per client and window. */
const max = 100
/** About 2 MB. Past that, the clients that failed longest ago are forgotten. */
const maxClients = 10_000

/**
 * Limits how often a client may be wrong. Only failed attempts are counted and refused: a valid
 * credential passes at any time, so a client cannot lock out others behind the same address (a NAT, a proxy). It is therefore
 * no guard against guessing a key, which its 192 random bits are; it makes a client stop, and informs the operator.
 * @param options.onTooMany called once per client and minute
 */
export const createFailedAuthLimiter = ({ onTooMany }: { readonly onTooMany?: (client: string) => void } = {}) => {
  // With `max` the cache takes all of its memory at each start.
  const windows = new LRUCache<string, { readonly endsAt: number; failed: number }>({ maxSize: maxClients, sizeCalculation: () => 1 })
  return {
    /**
     * Counts a credential that did not hold, and says what to answer.
     * @param address of the client; of IPv6 the first 64 bits count, since a client has all of the rest to itself.
     * @param refusal the answer to a client that has not failed too often.
     * @returns that answer, or 429 with the seconds until the client's window ends.
     */
    recordFailure: (address: string, refusal: Problem): Problem => {
      const client = toClientNetwork(address)
      const now = performance.now()
      const known = windows.get(client)
      const window = known && known.endsAt > now ? known : { endsAt: now + windowMs, failed: 0 }
      windows.set(client, window)
      window.failed += 1
      if (window.failed <= max) {
        return refusal
      }
      if (window.failed === max + 1) {
        onTooMany?.(client)
      }
      return new Problem({
        type: 'too-many-requests',
        detail: 'Too many credentials from this address were not valid. One that is valid is taken at any time.',
        retryAfter: (window.endsAt - now) / 1000,
      })
    },
  }
}
export type FailedAuthLimiter = ReturnType<typeof createFailedAuthLimiter>
