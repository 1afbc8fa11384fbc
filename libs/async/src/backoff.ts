export interface BackoffPolicy {
  /** The delay after the first failure. */
  readonly initialMs: number
  /** The longest delay. Default: no limit. */
  readonly maxMs?: number
}

/** Caps the exponent so that the delay stays finite after any number of failures. */
const maxDoublings = 30

/**
 * Returns the delay in milliseconds before the next attempt. The delay is `initialMs` after the first failure, and doubles with each
 * further failure up to `maxMs`. Callers add their own jitter.
 *
 * @param failures The number of consecutive failures. If it is 0, there is no delay.
 */
export const backoffDelay = (failures: number, { initialMs, maxMs = Infinity }: BackoffPolicy): number => {
  if (failures < 1) {
    return 0
  }
  return Math.min(maxMs, initialMs * 2 ** Math.min(failures - 1, maxDoublings))
}

/** Counts the consecutive failures of a retry loop and computes the delay before each retry. */
export class Backoff {
  readonly #policy: BackoffPolicy
  #failures = 0

  constructor(policy: BackoffPolicy) {
    this.#policy = policy
  }

  /** Records a failure and returns the milliseconds to wait before the next attempt. */
  next(): number {
    this.#failures += 1
    return backoffDelay(this.#failures, this.#policy)
  }

  /** Records a success, so that the next failure gets the initial delay again. */
  reset(): void {
    this.#failures = 0
  }
}
