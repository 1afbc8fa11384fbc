import { backoffDelay } from '#async'

type BreakerState = 'closed' | 'open' | 'probing'

/** Calls in a row without an answer after which the vendor counts as unavailable. */
export const breakerFailureThreshold = 10
const probeBackoff = { initialMs: 1000, maxMs: 5000 }

/**
 * Tells from the calls if the vendor can be reached at all. One for the whole vendor: the faults it guards against, a lost
 * line or a host that hangs, strike all APIs alike. Time is taken from the monotonic clock: a clock that is set back must not
 * prolong a pause.
 * @param now milliseconds.
 */
export const createCircuitBreaker = (now: () => number = () => performance.now()) => {
  let misses = 0
  let probing = false
  let failedProbes = 0
  let until = 0
  const isOpen = (): boolean => misses >= breakerFailureThreshold
  const state = (): BreakerState => (isOpen() ? (probing ? 'probing' : 'open') : 'closed')
  return {
    state,
    /** The vendor said something, whatever it was. */
    recordSuccess: (): void => {
      misses = 0
      probing = false
      failedProbes = 0
    },
    /** The vendor could not be reached, did not answer in time, or a gateway answered in its place. @param probe it was the probe's. */
    recordFailure: (probe = false): void => {
      // Calls from before the opening that fail later say nothing new.
      if (isOpen() && !probe) {
        return
      }
      misses += 1
      if (!isOpen()) {
        return
      }
      if (probe) {
        failedProbes += 1
      }
      probing = false
      until = now() + backoffDelay(1 + failedProbes, probeBackoff)
    },
    /** True for one caller when the pause is over: a single call of its own is to show whether the vendor is back. */
    claimProbe: (): boolean => {
      if (state() !== 'open' || now() < until) {
        return false
      }
      probing = true
      return true
    },
    /** Milliseconds after which it is worth asking again; 0 while it is closed. */
    retryAfterMs: (): number => (isOpen() ? Math.max(probeBackoff.initialMs, until - now()) : 0),
  }
}
