import { ConcurrencyLimiter } from '#async'
import { Problem, type Requester } from '#platform'

export interface QuotaOptions {
  /** The limit for all credentials together. */
  readonly max: number
  /** The limit for one credential. */
  readonly maxEach: number
  /** The limited thing, as in `one credential may have 3 exports under way`. */
  readonly what: string
  /** Seconds. */
  readonly retryAfter: number
}

/** Places for answers that last. */
export const createQuota = ({ what, max, maxEach, retryAfter }: QuotaOptions) => {
  const limiter = new ConcurrencyLimiter({ maxTotal: max, maxPerKey: maxEach })
  return {
    open: (): number => limiter.inFlight,
    /**
     * Takes a place. @returns gives it back; to be called once.
     * @throws Problem 429 when the credential has its share, 503 when there is no place at all
     */
    take: (by: Requester | undefined): (() => void) => {
      const slot = limiter.tryAcquire({ key: JSON.stringify([by?.kind, by?.id]) })
      if (slot.acquired) return slot.release
      if (slot.limit === 'maxPerKey')
        throw new Problem({ type: 'too-many-requests', detail: `One credential may have ${maxEach} ${what}.`, retryAfter })
      throw new Problem({ type: 'overloaded', detail: `There are ${max} ${what}: no more are taken.`, retryAfter })
    },
  }
}
