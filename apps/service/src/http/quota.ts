import { createPlaces, Problem, type PlaceLimits, type Requester } from '#platform'

export interface QuotaOptions extends PlaceLimits {
  /** The limited thing, as in `one credential may have 3 exports under way`. */
  readonly what: string
  /** Seconds. */
  readonly retryAfter: number
}

/** Places for answers that last. */
export const createQuota = ({ what, max, maxEach, retryAfter }: QuotaOptions) => {
  const places = createPlaces({ max, maxEach })
  return {
    open: places.open,
    /**
     * Takes a place. @returns gives it back; to be called once.
     * @throws Problem 429 when the credential has its share, 503 when there is no place at all
     */
    take: (by: Requester | undefined): (() => void) => {
      const holder = JSON.stringify([by?.kind, by?.id])
      const limit = places.full(holder)
      if (limit === 'each')
        throw new Problem({ type: 'too-many-requests', detail: `One credential may have ${maxEach} ${what}.`, retryAfter })
      if (limit === 'all') throw new Problem({ type: 'overloaded', detail: `There are ${max} ${what}: no more are taken.`, retryAfter })
      return places.take(holder)
    },
  }
}
