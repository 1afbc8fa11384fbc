import { onAirStreamPrefix } from '#room'
import type { LogBatch, RecordedEvent } from '#store'

/** The longest that an event waits. It is far below the minute in which an alert must fire. */
const maxWaitMs = 5_000
/** A query that arrives must wait for these events, so they have to be few. */
const maxCollectedEvents = 100
/**
 * After a query, the next one is likely, so events are applied at once until this much time has passed and this many have arrived. A
 * dashboard then finds nothing waiting, and a quiet ledger, which has little to save, is always current.
 */
const demandLasts = { ms: 3_000, events: 100 }

/**
 * Returns true for a callback that only queries need from the read models. Everything else has a reader that does not announce itself: the
 * reconciler polls for commands, the presence filter for seats, and the check for lost events relies on the last decision in the tree.
 */
export const isPlainCallback = ({ stream, metadata, foreign }: RecordedEvent): boolean =>
  foreign === undefined &&
  metadata['source'] === 'callback' &&
  metadata['operationId'] === undefined &&
  !stream.startsWith(onAirStreamPrefix)

/** Joins a subscription's batches while nobody queries the read model, because one large transaction is cheaper than many small ones. */
export class BatchCoalescer {
  readonly #canWait: (event: RecordedEvent) => boolean
  #demandedAt = performance.now()
  #eventsSinceDemand = 0
  #release: (() => void) | undefined

  constructor(canWait: (event: RecordedEvent) => boolean) {
    this.#canWait = canWait
  }

  /** Releases the waiting events, and holds back none for a while. */
  noteDemand(): void {
    this.#demandedAt = performance.now()
    this.#eventsSinceDemand = 0
    this.#release?.()
  }

  /** If the subscription ends or fails, the waiting events are dropped. The next subscription reads them again. */
  async *coalesce(subscription: AsyncIterable<LogBatch>): AsyncGenerator<LogBatch> {
    const batches = subscription[Symbol.asyncIterator]()
    let waiting: LogBatch | undefined
    let dueAt = 0
    // The end of the first catch-up is never held back, because it ends a rebuild.
    let isLive = false
    let next: Promise<IteratorResult<LogBatch>> | undefined
    for (;;) {
      next ??= batches.next()
      const result = await (waiting ? this.#unlessReleased(next, dueAt) : next)
      if (result?.done) {
        return
      }
      // The waiting events are older than a rewrite, so they must be applied before it.
      if (waiting && (!result || result.value.rewritten)) {
        yield waiting
        waiting = undefined
        continue
      }
      next = undefined
      const { value } = result!
      const batch: LogBatch = waiting ? { ...value, events: [...waiting.events, ...value.events] } : value
      dueAt = waiting ? dueAt : performance.now() + maxWaitMs
      waiting = isLive && this.#mayWait(batch) ? batch : undefined
      this.#eventsSinceDemand += isLive ? value.events.length : 0
      isLive ||= batch.caughtUp
      if (!waiting) {
        yield batch
      }
    }
  }

  #mayWait({ events, caughtUp, deleted = [], reconfigured = [], rewritten }: LogBatch): boolean {
    return (
      caughtUp &&
      performance.now() - this.#demandedAt > demandLasts.ms &&
      this.#eventsSinceDemand > demandLasts.events &&
      !rewritten &&
      deleted.length + reconfigured.length === 0 &&
      events.length > 0 &&
      events.length < maxCollectedEvents &&
      events.every(this.#canWait)
    )
  }

  /** Resolves to undefined if the waiting events are needed, or are due, before the next batch arrives. */
  #unlessReleased<Result>(next: Promise<Result>, dueAt: number): Promise<Result | undefined> {
    const released = Promise.withResolvers<undefined>()
    this.#release = () => released.resolve(undefined)
    const timer = setTimeout(this.#release, Math.max(0, dueAt - performance.now()))
    return Promise.race([next, released.promise]).finally(() => clearTimeout(timer))
  }
}
