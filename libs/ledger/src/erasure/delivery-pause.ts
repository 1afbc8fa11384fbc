export type PauseRunner = (task: () => Promise<void>) => Promise<void>

/**
 * Keeps event deliveries paused across the attempts of an erasure. They must stay paused after a failed attempt, because the saved delivery
 * progress may still contain old room IDs.
 */
export class DeliveryPause {
  readonly #withDeliveriesPaused: PauseRunner
  #release: (() => Promise<void>) | undefined

  constructor(withDeliveriesPaused: PauseRunner = (task) => task()) {
    this.#withDeliveriesPaused = withDeliveriesPaused
  }

  async begin(): Promise<void> {
    if (this.#release) {
      return
    }
    const paused = Promise.withResolvers<void>()
    const released = Promise.withResolvers<void>()
    const resumed = this.#withDeliveriesPaused(() => {
      paused.resolve()
      return released.promise
    })
    await Promise.race([paused.promise, resumed])
    this.#release = () => {
      released.resolve()
      return resumed
    }
  }

  async end(): Promise<void> {
    const resumed = this.#release?.()
    this.#release = undefined
    await resumed
  }
}
