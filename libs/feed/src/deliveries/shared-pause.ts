interface Pausable {
  /** Stops the deliveries, and resolves when none is in flight. */
  readonly suspend: () => Promise<unknown>
  readonly resume: () => void | Promise<void>
}

/** A pause that several tasks can share, whether they are nested or concurrent. It begins with the first task and ends with the last. */
export class SharedPause {
  readonly #deliveries: Pausable
  #tasks = 0
  #suspended: Promise<unknown> = Promise.resolve()

  constructor(deliveries: Pausable) {
    this.#deliveries = deliveries
  }

  get isActive(): boolean {
    return this.#tasks > 0
  }

  /** Runs the task once no delivery is in flight. */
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
