import type { Compaction, VersionedState } from './aggregate.js'
import type { EventStore } from '../port/event-store.js'
import { StreamCache } from './stream-cache.js'

export interface AggregateCacheOptions<State> {
  /** A state is dropped when this store invalidates its stream, for example after an erasure. */
  readonly store: EventStore
  /** Returns how much a state counts toward `maxWeight`, in any unit. Default: 1 for each state. */
  readonly weigh?: (state: State) => number
  /** The total weight above which the least recently used states are evicted. Default: 10,000. */
  readonly maxWeight?: number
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
  readonly #entries: StreamCache<CacheEntry<State>>
  readonly #compaction: Compaction<State>

  constructor(compaction: Compaction<State>, { store, weigh = () => 1, maxWeight = 10_000 }: AggregateCacheOptions<State>) {
    // A state that outweighs the cache would never be cached, so every command would read its whole stream.
    const sizeOf = ({ latest }: CacheEntry<State>): number => Math.min(weigh(latest.state), maxWeight / 2)
    this.#entries = new StreamCache({ invalidation: store.invalidation, maxSize: maxWeight, sizeOf })
    this.#compaction = compaction
  }

  /** Read this before computing a state, and pass it to `set` or `setFull`. See `StreamCache`. */
  get version(): number {
    return this.#entries.version
  }

  get(stream: string): CacheEntry<State> | undefined {
    return this.#entries.get(stream)
  }

  /** Caches a state. The state is compacted first, unless its full history was needed recently. */
  set(stream: string, version: number, latest: VersionedState<State>, confirmed = latest): void {
    this.#store(stream, version, latest, confirmed, this.#entries.get(stream)?.keepFullUntil ?? -1)
  }

  /** Stores a state whose full history was just needed, and postpones its compaction. */
  setFull(stream: string, version: number, full: VersionedState<State>): void {
    this.#store(stream, version, full, full, full.revision * keepFullGrowthFactor)
  }

  delete(stream: string): void {
    this.#entries.delete(stream)
  }

  #store(stream: string, version: number, latest: VersionedState<State>, confirmed: VersionedState<State>, keepFullUntil: number): void {
    const stored = latest.revision < keepFullUntil ? latest : { ...latest, state: this.#compaction.compact(latest.state) }
    this.#entries.set(stream, { latest: stored, confirmed: confirmed === latest ? stored : confirmed, keepFullUntil }, { stream, version })
  }
}
