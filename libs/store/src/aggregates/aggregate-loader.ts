import { KeyedMutex, Mutex } from '#async'
import type { AggregateCache } from './aggregate-cache.js'
import type { AggregateDefinition, Compaction, VersionedState } from './aggregate.js'
import type { EventStore } from '../port/event-store.js'
import type { RecordedEvent } from '../port/event.js'
import { isForeignEvent } from '../log/skip-foreign-events.js'

export interface AggregateLoaderOptions<State> extends AggregateDefinition<State> {
  readonly store: EventStore
  /**
   * Called once for each truncated stream. The events before `revision` have been removed, for example by EventStoreDB's retention
   * settings.
   */
  readonly onTruncated?: (stream: string, revision: number) => void
}

/** The events of a long stream are applied in batches of this size, to limit the number of events in memory. */
const eventsPerFold = 2000

/** Builds the current state of a stream. It starts from the cache, a snapshot, or the first event, and keeps the cache up to date. */
export class AggregateLoader<State> {
  /** The state of a stream without events. */
  readonly empty: VersionedState<State>

  readonly #options: AggregateLoaderOptions<State>
  readonly #compaction: Compaction<State>
  readonly #cache: AggregateCache<State>
  /** Serializes the reads of each stream, so that concurrent callers find the first caller's result in the cache. */
  readonly #readMutex = new KeyedMutex()
  /** Allows only one uncached read of a whole stream at a time, because such a read uses memory in proportion to the stream's length. */
  readonly #fullReadMutex = new Mutex()
  readonly #truncatedStreams = new Set<string>()

  constructor(cache: AggregateCache<State>, compaction: Compaction<State>, options: AggregateLoaderOptions<State>) {
    this.empty = { state: options.initialState(), revision: -1, position: -1n }
    this.#options = options
    this.#compaction = compaction
    this.#cache = cache
  }

  /** Returns the current state, which may be compacted. Skips the read if the store can confirm that the cached state is up to date. */
  async load(stream: string): Promise<VersionedState<State>> {
    const cached = this.#cache.get(stream)?.confirmed
    if (cached && this.#options.store.peekRevision(stream) === cached.revision) {
      return cached
    }
    return this.#readMutex.runExclusive(stream, () => this.#catchUp(stream))
  }

  /** Returns the current state with its full history. Caches that state, because the next commands are likely to need it too. */
  loadFullForCommand(stream: string): Promise<VersionedState<State>> {
    return this.#readMutex.runExclusive(stream, async () => {
      const cached = this.#cache.get(stream)?.confirmed
      const isCachedInFull = cached !== undefined && !this.#compaction.isCompacted(cached.state)
      return isCachedInFull ? this.#catchUp(stream) : this.#rebuild(stream)
    })
  }

  /** Returns the full current state without caching it. The cache retains the compacted state, which is enough for most commands. */
  async loadFullForQuery(stream: string): Promise<VersionedState<State>> {
    const current = await this.load(stream)
    if (!this.#compaction.isCompacted(current.state)) {
      return current
    }
    return this.#fullReadMutex.runExclusive(() => this.#readAfter(stream, this.empty))
  }

  /** Applies one or more events to a state. */
  fold({ state }: VersionedState<State>, events: readonly RecordedEvent[]): VersionedState<State> {
    const { revision, position } = events.at(-1)!
    const { evolve, evolvesForeignEvents } = this.#options
    return { state: evolve(state, evolvesForeignEvents ? events : events.filter((event) => !isForeignEvent(event))), revision, position }
  }

  /** Calls `onTruncated`, at most once per stream. */
  reportTruncated(stream: string, firstRevision: number): void {
    if (!this.#truncatedStreams.has(stream)) {
      this.#options.onTruncated?.(stream, firstRevision)
      this.#truncatedStreams.add(stream)
    }
  }

  /** Reads the events that are newer than the cached state (or the snapshot, on a cache miss), and caches the result. */
  async #catchUp(stream: string): Promise<VersionedState<State>> {
    const cacheVersion = this.#cache.version
    try {
      const cached = this.#cache.get(stream)?.confirmed
      const current = await this.#readAfter(stream, cached ?? this.#compaction.loadSnapshot?.(stream) ?? this.empty)
      if (current.revision >= 0 && current !== cached) {
        this.#cache.set(stream, cacheVersion, current)
      }
      return current
    } catch (error) {
      if (!this.#compaction.needsFullState(error)) {
        throw error
      }
      return this.#rebuild(stream)
    }
  }

  /** Reads the stream from its first event and caches the full state. */
  async #rebuild(stream: string): Promise<VersionedState<State>> {
    const cacheVersion = this.#cache.version
    const full = await this.#readAfter(stream, this.empty)
    if (full.revision >= 0) {
      this.#cache.setFull(stream, cacheVersion, full)
    }
    return full
  }

  /** Reads the events that are newer than the `start` state and applies them. Returns `start` if there are no newer events. */
  async #readAfter(stream: string, start: VersionedState<State>): Promise<VersionedState<State>> {
    const { store, lastEventOnly = false } = this.#options
    const skipsHistory = lastEventOnly && start.revision < 0
    const range = skipsHistory ? ({ direction: 'backwards', limit: 1 } as const) : { from: start.revision + 1 }
    // Foreign events count toward the revision that the next append must expect.
    const events = store.raw.readStream(stream, range)

    let current = start
    let batch: RecordedEvent[] = []
    for await (const event of events) {
      const isFirstEvent = current.revision < 0 && batch.length === 0 && !skipsHistory
      if (isFirstEvent && event.revision > 0) {
        this.reportTruncated(stream, event.revision)
      }
      batch.push(event)
      if (batch.length >= eventsPerFold) {
        current = this.fold(current, batch)
        batch = []
      }
    }
    if (batch.length > 0) {
      return this.fold(current, batch)
    }
    if (store.isDeleted(stream)) {
      this.#cache.delete(stream)
      return this.empty
    }
    return current
  }
}
