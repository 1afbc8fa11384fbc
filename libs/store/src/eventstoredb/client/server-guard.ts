import { singleFlight } from '#async'

/**
 * A check is repeated after this long, even if the connection has held. A restore waits as long for a running instance to report, so a
 * process that it has overlooked checks again before its next call.
 */
const checkValidForMs = 5_000

/**
 * Keeps calls away from a server that has taken the place of the expected one. A server cannot be replaced without breaking its
 * connections, so the guard runs a check before the first call that follows a failure.
 */
export class ServerGuard {
  #check: (() => Promise<void>) | undefined
  readonly #runCheck = singleFlight(() => this.#run(this.#check!))
  #validUntil = -Infinity
  #failureCount = 0

  /** @param check Throws to reject the server. Its own calls must bypass the guard. */
  enable(check: () => Promise<void>): void {
    this.#check = check
  }

  /** Call this whenever the next call could reach another server than the last one. */
  invalidate(): void {
    this.#failureCount += 1
    this.#validUntil = -Infinity
  }

  /** @throws the error of the check */
  async verify(): Promise<void> {
    // A failure during a check makes its result invalid, so it can take several.
    while (this.#check && performance.now() >= this.#validUntil) {
      await this.#runCheck()
    }
  }

  async #run(check: () => Promise<void>): Promise<void> {
    const failureCount = this.#failureCount
    await check()
    if (failureCount === this.#failureCount) {
      this.#validUntil = performance.now() + checkValidForMs
    }
  }
}
