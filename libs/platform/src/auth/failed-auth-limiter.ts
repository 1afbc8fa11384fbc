import { LRUCache } from 'lru-cache'
import { toRateLimitKey } from '../http/ip-addresses.js'
import { Problem } from '../problems/problem.js'

const windowMs = 60_000
const maxFailuresPerWindow = 100
/** The maximum number of clients to track (about 2 MB). When the cache is full, the client that failed least recently is evicted. */
const maxClients = 10_000

/**
 * Limits failed authentication attempts per client. Only failures are counted and throttled. A valid credential is always accepted, so one
 * client cannot lock out others behind the same NAT or proxy.
 *
 * The limiter therefore does not prevent guessing. Keys have 192 random bits, so they cannot be guessed anyway. The limiter's purpose is to
 * make a misconfigured client back off and to alert the operator.
 *
 * @param options.onTooMany Called at most once a minute for each client that exceeds the limit.
 */
export const createFailedAuthLimiter = ({ onTooMany }: { readonly onTooMany?: (client: string) => void } = {}) => {
  // Uses `maxSize` because `max` would allocate the cache's full memory at startup.
  const windows = new LRUCache<string, { readonly endsAt: number; failures: number }>({ maxSize: maxClients, sizeCalculation: () => 1 })
  return {
    /**
     * Counts a failed attempt and returns the problem to respond with.
     * @param ip The client's IP address. For IPv6, only the first 64 bits count, because a client controls the rest.
     * @param problem The response for a client that is within the limit.
     * @returns `problem`, or a 429 with the seconds until the client's window ends.
     */
    recordFailure: (ip: string, problem: Problem): Problem => {
      const client = toRateLimitKey(ip)
      const now = performance.now()
      const lastWindow = windows.get(client)
      const window = lastWindow && lastWindow.endsAt > now ? lastWindow : { endsAt: now + windowMs, failures: 0 }
      windows.set(client, window)
      window.failures += 1
      if (window.failures <= maxFailuresPerWindow) {
        return problem
      }
      if (window.failures === maxFailuresPerWindow + 1) {
        onTooMany?.(client)
      }
      return new Problem({
        type: 'too-many-requests',
        detail: 'Too many failed authentication attempts from this IP address. Requests with a valid credential are still accepted.',
        retryAfter: (window.endsAt - now) / 1000,
      })
    },
  }
}
export type FailedAuthLimiter = ReturnType<typeof createFailedAuthLimiter>
