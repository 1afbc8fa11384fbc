import { ConcurrencyLimiter } from '#async'
import { Problem, type Requester } from '#platform'

export interface ConcurrentStreamLimiterOptions {
  /** The plural name of the limited resource, for use in the message "Too many …". */
  readonly subject: string
  readonly maxTotal: number
  readonly maxPerCredential: number
  readonly retryAfterSeconds: number
}

/** Limits concurrent long-lived responses, such as exports and event streams. Throws an HTTP error when a limit is reached. */
export class ConcurrentStreamLimiter {
  private readonly limiter: ConcurrencyLimiter

  constructor(private readonly options: ConcurrentStreamLimiterOptions) {
    this.limiter = new ConcurrencyLimiter({ maxTotal: options.maxTotal, maxPerKey: options.maxPerCredential })
  }

  get inFlight(): number {
    return this.limiter.inFlight
  }

  /**
   * Acquires a slot and returns a function that releases it.
   * @throws Problem 429 if the credential has reached its limit, or 503 if all slots are in use.
   */
  acquire(requester: Requester | undefined): () => void {
    const slot = this.limiter.tryAcquire({ key: JSON.stringify([requester?.kind, requester?.id]) })
    if (slot.acquired) {
      return slot.release
    }
    const { subject, maxTotal, maxPerCredential, retryAfterSeconds: retryAfter } = this.options
    if (slot.limit === 'maxPerKey') {
      throw new Problem({
        type: 'too-many-requests',
        detail: `Too many ${subject} for this credential (limit: ${maxPerCredential}).`,
        retryAfter,
      })
    }
    throw new Problem({ type: 'overloaded', detail: `Too many ${subject} (limit: ${maxTotal}). Retry shortly.`, retryAfter })
  }
}
