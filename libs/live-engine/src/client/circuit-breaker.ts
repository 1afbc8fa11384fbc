import { backoffDelay } from '#async'

type BreakerState = 'closed' | 'open' | 'probing'

/** The vendor is considered unavailable after this many consecutive calls get no response. */
export const breakerFailureThreshold = 10
const probeBackoff = { initialMs: 1000, maxMs: 5000 }

/**
 * Creates a circuit breaker that tracks whether the vendor is reachable. All APIs share one breaker, because a network outage or a hung
 * host affects them equally.
 * @param now A monotonic clock in milliseconds, so that setting the system clock back cannot keep the breaker open longer.
 */
export const createCircuitBreaker = (now: () => number = () => performance.now()) => {
  let consecutiveFailures = 0
  let isProbing = false
  let failedProbes = 0
  let nextProbeAt = 0
  const isOpen = (): boolean => consecutiveFailures >= breakerFailureThreshold
  const state = (): BreakerState => {
    if (!isOpen()) {
      return 'closed'
    }
    return isProbing ? 'probing' : 'open'
  }
  return {
    state,
    /** Records that the vendor responded, even if it responded with an error. */
    recordSuccess: (): void => {
      consecutiveFailures = 0
      isProbing = false
      failedProbes = 0
    },
    /** Records a connection failure, a timeout, or an error response from a gateway in front of the vendor. */
    recordFailure: (isProbe = false): void => {
      // Ignore late failures of calls that started before the breaker opened.
      if (isOpen() && !isProbe) {
        return
      }
      consecutiveFailures += 1
      if (!isOpen()) {
        return
      }
      if (isProbe) {
        failedProbes += 1
      }
      isProbing = false
      nextProbeAt = now() + backoffDelay(1 + failedProbes, probeBackoff)
    },
    /**
     * Returns true if the caller should send a probe request to check whether the vendor has recovered. Only the first caller after the
     * backoff delay gets true.
     */
    claimProbe: (): boolean => {
      if (state() !== 'open' || now() < nextProbeAt) {
        return false
      }
      isProbing = true
      return true
    },
    /** Returns the milliseconds to wait before retrying, or 0 if the breaker is closed. */
    retryAfterMs: (): number => (isOpen() ? Math.max(probeBackoff.initialMs, nextProbeAt - now()) : 0),
  }
}
