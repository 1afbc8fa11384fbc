interface Pausable {
  /** Stops the deliveries, and resolves when all in-flight requests have finished. */
  readonly suspend: () => Promise<unknown>
  readonly resume: () => void | Promise<void>
}

/**
 * Pauses deliveries while at least one task is running. Tasks may be nested or concurrent, and deliveries resume when the last task ends.
 */
export class DeliveryPauseController {
  readonly #deliveries: Pausable
  #tasks = 0
  #suspended: Promise<unknown> = Promise.resolve()

  constructor(deliveries: Pausable) {
    this.#deliveries = deliveries
  }

  get isActive(): boolean {
    return this.#tasks > 0
  }

  /** Pauses deliveries, waits for in-flight requests to finish, and then runs the task. */
  async run(task: () => Promise<void>): Promise<void> {
    this.#tasks += 1
    try {
      if (this.#tasks === 1) {
        this.#suspended = this.#deliveries.suspend()
      }
      await this.#suspended
      await task()
    } finally {
      this.#tasks -= 1
      if (this.#tasks === 0) {
        await this.#deliveries.resume()
      }
    }
  }
}
