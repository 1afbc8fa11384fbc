import { once } from 'node:events'
import type { DeliverySource } from './delivery-source.js'

export type LaneFilter = (lane: string) => boolean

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
  #isPausedLane: LaneFilter | undefined
  #suspended: Promise<unknown> = Promise.resolve()

  constructor(deliveries: Pausable) {
    this.#deliveries = deliveries
  }

  get isActive(): boolean {
    return this.#tasks > 0
  }

  /** Pauses the lanes whose streams are about to be renamed. Pass undefined inside `run` to resume them, which reloads their progress. */
  pauseLanes(filter: LaneFilter | undefined): void {
    this.#isPausedLane = filter
  }

  /**
   * Makes a read that touches a paused lane wait until its delivery loop restarts. It would otherwise find an empty stream, or the same
   * room under two names.
   * @param onlyLane Set if the source is limited to one room.
   */
  guard<Payload>(source: DeliverySource<Payload>, onlyLane?: string): DeliverySource<Payload> {
    return {
      read: async (options) => {
        const { lane = onlyLane, after, signal } = options
        const page = await source.read(options)
        const lanes = lane === undefined ? page.items.map((item) => item.lane) : [lane]
        if (!this.#isPausedLane || !lanes.some(this.#isPausedLane)) {
          return page
        }
        await (signal.aborted ? undefined : once(signal, 'abort'))
        return { items: [], cursor: after }
      },
    }
  }

  /**
   * Pauses deliveries while the task runs.
   * @param options.waitsForRequests Whether the in-flight requests must finish before the task begins.
   */
  async run(task: () => Promise<unknown>, { waitsForRequests = true }: { readonly waitsForRequests?: boolean } = {}): Promise<void> {
    this.#tasks += 1
    try {
      if (this.#tasks === 1) {
        this.#suspended = this.#deliveries.suspend()
      }
      if (waitsForRequests) {
        await this.#suspended
      }
      await task()
    } finally {
      this.#tasks -= 1
      if (this.#tasks === 0) {
        await this.#deliveries.resume()
      }
    }
  }
}
