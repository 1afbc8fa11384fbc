import { LRUCache } from 'lru-cache'
import type { Compaction, VersionedState } from './aggregate.js'
import type { EventStore } from './event-store.js'

export interface AggregateCacheOptions<State> {
  /** The cache is cleared whenever this store rewrites events, for example to erase personal data. */
  readonly store: EventStore
  /** Returns how much a state counts toward `maxWeight`, in any unit. Default: 1 for each state. */
  readonly weigh?: (state: State) => number
  /** The total weight above which the least recently used states are evicted. Default: 10,000. */
  readonly maxWeight?: number
  /** When this function's return value changes, the cache is cleared on the next load. */
  readonly cacheEpoch?: () => unknown
}

export interface CacheEntry<State> {
  /** The newest known state, including this process's own appends. Commands try this state before reading the stream. */
  readonly latest: VersionedState<State>
  /**
   * The newest state that is known to match the stored events. The next read of the stream continues from this state.
   *
   * This state can be older than `latest` only on EventStoreDB, which does not report whether it ignored an append as a duplicate. If the
   * append was ignored, another process may have stored different content under the same event IDs.
   */
  readonly confirmed: VersionedState<State>
  /** Compaction is postponed until the stream reaches this revision, because the full history was needed recently. */
  readonly keepFullUntil: number
}

/**
 * Once a stream's full history has been loaded, compaction is postponed until the stream has grown by this factor. Out-of-order events
 * arrive in bursts, so the full state is likely to be needed again soon. Longer streams stay uncompacted for longer, because they cost more
 * to reload.
 */
const keepFullGrowthFactor = 1.125

/** An LRU cache of aggregate states, keyed by stream. States reflect only durable events, and are compacted when they are cached. */
export class AggregateCache<State> {
  readonly #entries: LRUCache<string, CacheEntry<State>>
  readonly #compaction: Compaction<State>
  readonly #currentEpoch: () => unknown
  readonly #eventStore: EventStore
  #epoch: unknown
  #rewriteVersion: number | undefined
  #generation = 0

  constructor(compaction: Compaction<State>, options: AggregateCacheOptions<State>) {
    const { weigh = () => 1, maxWeight = 10_000, cacheEpoch = () => undefined } = options
    this.#entries = new LRUCache({
      maxSize: maxWeight,
      sizeCalculation: ({ latest }) => Math.max(1, Math.ceil(weigh(latest.state))),
    })
    this.#compaction = compaction
    this.#currentEpoch = cacheEpoch
    this.#epoch = cacheEpoch()
    this.#eventStore = options.store
    this.#rewriteVersion = options.store.rewriteVersion?.()
  }

  get(stream: string): CacheEntry<State> | undefined {
    return this.#entries.get(stream)
  }

  /** Caches a state. The state is compacted first, unless its full history was needed recently. */
  set(stream: string, generation: number, latest: VersionedState<State>, confirmed = latest): void {
    this.#store(stream, generation, latest, confirmed, this.#entries.get(stream)?.keepFullUntil ?? -1)
  }

  /** Stores a state whose full history was just needed, and postpones its compaction. */
  setFull(stream: string, generation: number, full: VersionedState<State>): void {
    this.#store(stream, generation, full, full, full.revision * keepFullGrowthFactor)
  }

  delete(stream: string): void {
    this.#entries.delete(stream)
  }

  /**
   * Clears the cache if `cacheEpoch` changed or events were rewritten.
   *
   * @returns The cache generation, a counter that changes whenever the cache is cleared. Get it before computing a state, and pass it to
   * `set` or `setFull`. Both methods ignore a state from an earlier generation, because that state may contain erased data.
   */
  clearIfEpochChanged(): number {
    const epoch = this.#currentEpoch()
    const rewriteVersion = this.#eventStore.rewriteVersion?.()
    if (epoch !== this.#epoch || rewriteVersion !== this.#rewriteVersion) {
      this.#entries.clear()
      this.#epoch = epoch
      this.#rewriteVersion = rewriteVersion
      this.#generation += 1
    }
    return this.#generation
  }

  #store(stream: string, generation: number, latest: VersionedState<State>, confirmed: VersionedState<State>, keepFullUntil: number): void {
    if (generation !== this.clearIfEpochChanged()) {
      return
    }
    const stored = latest.revision < keepFullUntil ? latest : { ...latest, state: this.#compaction.compact(latest.state) }
    this.#entries.set(stream, { latest: stored, confirmed: confirmed === latest ? stored : confirmed, keepFullUntil })
  }
}
