/** Waits between attempts, in milliseconds: each twice as long as the one before, up to the longest. */
export interface Backoff {
  /** How long to wait after this failure. */
  next(): number
  /** An attempt has succeeded: the next failure waits the first time again. */
  reset(): void
}

/** The pause after another failure: twice the one before, within bounds. @param before 0 after a success */
export const nextPause = (before: number, first: number, max: number): number => Math.min(max, Math.max(first, before * 2))

/** @param first @param max milliseconds */
export const createBackoff = (first: number, max: number): Backoff => {
  let wait = 0
  return {
    next: () => (wait = nextPause(wait, first, max)),
    reset: () => void (wait = 0),
  }
}
