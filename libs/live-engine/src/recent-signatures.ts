/** Two clocks drift apart by well under a second in this time. */
const maxAgeMs = 3_600_000
const maxCount = 128
/** So many callbacks count as evidence. No more are kept of one second, so that a burst cannot displace the others. */
export const sufficientSignatureCount = 3

/** Remembers the `RequestTime` of the latest signed callbacks. Times are in Unix milliseconds. */
export class RecentSignatures {
  /** `arrivedAt` is by `performance.now()`, so that a step of the system clock changes the offsets at once. */
  #signatures: readonly { readonly signedAt: number; readonly arrivedAt: number }[] = []

  add(signedAt: number): void {
    if (this.#signatures.at(-sufficientSignatureCount)?.signedAt !== signedAt || this.#signatures.at(-1)?.signedAt !== signedAt) {
      this.#signatures = [...this.#signatures, { signedAt, arrivedAt: performance.now() }].slice(-maxCount)
    }
  }

  clear(): void {
    this.#signatures = []
  }

  /** Returns each `RequestTime` minus the system clock's time at its arrival, oldest first. */
  listOffsetsMs(): readonly number[] {
    const [now, monotonicNow] = [Date.now(), performance.now()]
    return this.#signatures
      .filter(({ arrivedAt }) => monotonicNow - arrivedAt < maxAgeMs)
      .map(({ signedAt, arrivedAt }) => signedAt + Math.floor(monotonicNow - arrivedAt) - now)
  }
}
