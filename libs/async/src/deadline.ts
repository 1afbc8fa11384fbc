/** A time limit that several consecutive waits share. It uses the monotonic clock. */
export class Deadline {
  readonly #endsAt: number

  constructor(durationMs: number) {
    this.#endsAt = performance.now() + durationMs
  }

  /** At least 1, so that a wait that begins late can still see a result that is ready. */
  get remainingMs(): number {
    return Math.max(1, Math.ceil(this.#endsAt - performance.now()))
  }

  get hasPassed(): boolean {
    return performance.now() >= this.#endsAt
  }
}
