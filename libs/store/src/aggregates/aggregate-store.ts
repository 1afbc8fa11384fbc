import { isDeepStrictEqual } from 'node:util'
import { KeyedMutex } from '#async'
import { AggregateCache, type AggregateCacheOptions } from './aggregate-cache.js'
import { AggregateLoader, type AggregateLoaderOptions } from './aggregate-loader.js'
import { noCompaction, type Compaction, type VersionedState } from './aggregate.js'
import { StoreUnavailableError, type AppendResult, type EventStore } from '../port/event-store.js'
import type { EventToAppend, RecordedEvent } from '../port/event.js'
import { waitForRevision } from '../log/wait-for-revision.js'

/** Thrown when every attempt to append conflicted with another writer. Clients get a 503, as they do when the store is unavailable. */
export class ConcurrencyExhaustedError extends StoreUnavailableError {
  override readonly name = 'ConcurrencyExhaustedError'
}

export interface Decision<Result> {
  /** The events to append, possibly none. They must be plain JSON, without `undefined`. */
  readonly events: readonly EventToAppend[]
  /** Passed back to the caller of `handle`. */
  readonly result: Result
}

/**
 * Decides which events a command appends. It must be pure, because it may be called several times for one command. `revision` is -1 if the
 * stream is empty.
 */
export type Decide<State, Result> = (state: State, revision: number) => Decision<Result>

/** The state after a command, with the result from the last call to `decide`. */
export interface CommandOutcome<State, Result> extends VersionedState<State> {
  readonly result: Result
  /** The IDs of the events that this command wrote to the stream. See `CommandOptions.verifyAuthor` for an exception. */
  readonly appended: readonly string[]
}

export interface CommandOptions {
  /**
   * Whether to read the appended events back to find out which process wrote them. If two processes append the same event IDs at the same
   * time, EventStoreDB reports success to both. If this is false, `appended` may therefore include the other process's events. Default:
   * true.
   */
  readonly verifyAuthor?: boolean
  /** A hint that the stream is probably empty. If set, a cache miss does not cause a read unless the append conflicts. Default: false. */
  readonly isNew?: boolean
  /**
   * On a cache miss, runs the command on the state from `guessState`, and reads the stream only if the append conflicts. Default: false.
   */
  readonly mayGuess?: boolean
  /**
   * Called when a command needs history that the compacted state lacks, before the whole stream is read. Return true if the missing
   * information was found in a cheaper way. The command is then retried once with the compacted state.
   */
  readonly beforeFullLoad?: () => Promise<boolean>
}

export interface AggregateStoreOptions<State> extends AggregateLoaderOptions<State>, AggregateCacheOptions<State> {
  /** How many times a command tries to append before it gives up. Default: 20. */
  readonly maxAttempts?: number
  /**
   * Returns a possibly outdated state of the stream, without reading the stream. Returns `empty` if the stream is probably empty, and
   * undefined if no such state is available.
   */
  readonly guessState?: (stream: string) => VersionedState<State> | 'empty' | undefined
}

/** A command's decision, together with the state that it was based on. */
interface Proposal<State, Result> {
  readonly basis: VersionedState<State>
  readonly decision: Decision<Result>
  /** True if the state in `basis` came from `guessState`, so it may be outdated. */
  readonly isGuess?: boolean
}

type AppendSuccess = Extract<AppendResult, { readonly ok: true }>

/**
 * The maximum number of appended events that the cached state may include without reading them back. Beyond this limit, the stream is read
 * again. See `CacheEntry.confirmed`.
 */
const maxUnconfirmedEvents = 50

/**
 * Loads aggregates of one kind and runs commands on them with optimistic concurrency. Start reading at `#runCommand`.
 *
 * `AggregateLoader` reads streams and snapshots, and `AggregateCache` keeps recent states in memory.
 */
export class AggregateStore<State> {
  readonly #store: EventStore
  readonly #compaction: Compaction<State>
  readonly #cache: AggregateCache<State>
  readonly #loader: AggregateLoader<State>
  readonly #maxAttempts: number
  readonly #guessState: AggregateStoreOptions<State>['guessState']
  /** Serializes the commands on each stream, so that only other processes can cause a conflict. */
  readonly #commandMutex = new KeyedMutex()

  constructor(options: AggregateStoreOptions<State>) {
    this.#store = options.store
    this.#compaction = options.compaction ?? noCompaction()
    this.#cache = new AggregateCache(this.#compaction, options)
    this.#loader = new AggregateLoader(this.#cache, this.#compaction, options)
    this.#maxAttempts = options.maxAttempts ?? 20
    this.#guessState = options.guessState
  }

  /** Returns the current state, which includes every acknowledged append. It may be compacted. */
  load(stream: string): Promise<VersionedState<State>> {
    return this.#loader.load(stream)
  }

  /** Returns the current state with its full history. Time and memory use grow with the length of the stream. */
  loadFull(stream: string): Promise<VersionedState<State>> {
    return this.#loader.loadFullForQuery(stream)
  }

  /** Frees the cached state of a stream that is unlikely to be needed soon. */
  evict(stream: string): void {
    this.#cache.delete(stream)
  }

  /**
   * Runs a command: calls `decide` with the stream's current state and appends the resulting events.
   *
   * @throws ConcurrencyExhaustedError after `maxAttempts` conflicts
   * @throws StoreUnavailableError if the store failed. The events may have been written, so retry with the same event IDs.
   */
  handle<Result>(stream: string, decide: Decide<State, Result>, options: CommandOptions = {}): Promise<CommandOutcome<State, Result>> {
    return this.#commandMutex.runExclusive(stream, () =>
      this.#runCommand(stream, decide, options).catch((error: unknown) => {
        // The append may have succeeded, so the cached state cannot be trusted.
        this.#cache.delete(stream)
        throw error
      }),
    )
  }

  async #runCommand<Result>(
    stream: string,
    decide: Decide<State, Result>,
    { verifyAuthor = true, isNew = false, mayGuess = false, beforeFullLoad }: CommandOptions,
  ): Promise<CommandOutcome<State, Result>> {
    const cacheVersion = this.#cache.version

    // 1. Try the command against the cached or guessed state. Most commands then need no read at all.
    let proposal = this.#decideOnCachedState(stream, decide, { isNew, mayGuess })

    // 2. Otherwise, load the current state and run the command against it.
    if (!proposal) {
      const current = await this.#loader.load(stream)
      proposal = await this.#decideOnLoadedState(stream, current, decide, beforeFullLoad)
    }

    for (let attempt = 1; ; attempt += 1) {
      const { basis, decision } = proposal

      // 3. If the command produced no events, there is nothing to append.
      if (decision.events.length === 0) {
        return { ...basis, result: decision.result, appended: [] }
      }

      // 4. Append the events, provided that the stream is still at the revision that the decision was based on.
      const append = await this.#store.append(stream, decision.events, basis.revision < 0 ? 'noStream' : basis.revision)

      // 5. On success, return the new state.
      if (append.ok) {
        return await this.#completeAppend(stream, proposal, append, verifyAuthor, cacheVersion)
      }

      // 6. On a conflict, load the other writer's events, run the command again, and go back to step 3.
      if (attempt === this.#maxAttempts) {
        throw new ConcurrencyExhaustedError(`Could not append to ${stream}: all ${attempt} attempts conflicted with other writers.`)
      }
      const current = await this.#loadAfterConflict(stream, basis.revision, append.actual)
      proposal = await this.#decideOnLoadedState(stream, current, decide, beforeFullLoad)
    }
  }

  /**
   * Runs `decide` on the cached or guessed state, which may be stale. If the decision produces events, this is safe, because a stale state
   * makes the append conflict. A decision without events is discarded, because no append would reveal a stale state.
   *
   * @returns undefined if the stream has to be loaded first.
   */
  #decideOnCachedState<Result>(
    stream: string,
    decide: Decide<State, Result>,
    { isNew, mayGuess }: CommandOptions,
  ): Proposal<State, Result> | undefined {
    const entry = this.#cache.get(stream)
    const guess = !entry && mayGuess ? this.#guessState?.(stream) : undefined
    if (!entry && !guess && !isNew) {
      return undefined
    }
    if (entry && entry.latest.revision - entry.confirmed.revision > maxUnconfirmedEvents) {
      return undefined
    }
    const isGuess = typeof guess === 'object'
    const basis = entry?.latest ?? (isGuess ? guess : this.#loader.empty)
    const decision = this.#unlessFullStateNeeded(() => decide(basis.state, basis.revision))
    return decision && decision.events.length > 0 ? { basis, decision, isGuess } : undefined
  }

  /** Runs `decide` on a freshly loaded state. Falls back to the full state if the compacted state lacks the required history. */
  async #decideOnLoadedState<Result>(
    stream: string,
    current: VersionedState<State>,
    decide: Decide<State, Result>,
    beforeFullLoad: CommandOptions['beforeFullLoad'],
  ): Promise<Proposal<State, Result>> {
    const decideOnCurrent = (): Decision<Result> => decide(current.state, current.revision)
    let decision = this.#unlessFullStateNeeded(decideOnCurrent)
    if (!decision && (await beforeFullLoad?.())) {
      decision = this.#unlessFullStateNeeded(decideOnCurrent)
    }
    if (decision) {
      return { basis: current, decision }
    }
    const full = await this.#loader.loadFullForCommand(stream)
    return { basis: full, decision: decide(full.state, full.revision) }
  }

  /** Computes the state after a successful append, without reading the stream if possible. */
  async #completeAppend<Result>(
    stream: string,
    { basis, isGuess, decision: { events, result } }: Proposal<State, Result>,
    { revision, position, idempotent }: AppendSuccess,
    verifyAuthor: boolean,
    cacheVersion: number,
  ): Promise<CommandOutcome<State, Result>> {
    const firstRevision = revision - events.length + 1

    // The store also reports success if it already had these event IDs. In that case, read the stream to find out what was stored.
    const isOwnWrite = idempotent === false || (idempotent === 'unknown' && !verifyAuthor)
    if (!isOwnWrite || firstRevision !== basis.revision + 1) {
      const appended = await this.#findOwnEvents(stream, events, firstRevision)
      return { ...(await this.#loader.load(stream)), result, appended }
    }

    const appended = events.map(({ id }) => id)
    const recorded = events.map((event, index) => ({ ...event, stream, revision: firstRevision + index, position }))
    const latest = this.#unlessFullStateNeeded(() => this.#loader.fold(basis, recorded))
    if (!latest) {
      return { ...(await this.#loader.loadFullForCommand(stream)), result, appended }
    }
    // EventStoreDB does not report whether it deduplicated the append, so the new state stays unconfirmed until the stream is read again.
    // That read normally does not start from a guessed state, which may contain data that another instance has erased. The exception is a
    // compacted state, because its stream is long and would be slow to read in full.
    const isBasisConfirmed = !isGuess || this.#compaction.isCompacted(basis.state)
    const confirmed =
      idempotent === false ? latest : (this.#cache.get(stream)?.confirmed ?? (isBasisConfirmed ? basis : this.#loader.empty))
    this.#cache.set(stream, cacheVersion, latest, confirmed)
    return { ...latest, result, appended }
  }

  /** Reads the appended events back, and returns the IDs of those that this process wrote. */
  async #findOwnEvents(stream: string, events: readonly EventToAppend[], firstRevision: number): Promise<readonly string[]> {
    const storedById = new Map<string, RecordedEvent>()
    for await (const stored of this.#store.readStream(stream, { from: firstRevision, limit: events.length })) {
      storedById.set(stored.id, stored)
    }
    return events.filter((event) => hasSameContent(event, storedById.get(event.id))).map(({ id }) => id)
  }

  async #loadAfterConflict(stream: string, expectedRevision: number, actualRevision: number): Promise<VersionedState<State>> {
    // A stream shrinks when an older backup is restored. The cached state and the snapshot then contain events that no longer exist.
    const wasRestored = actualRevision < expectedRevision
    if (wasRestored) {
      this.#cache.delete(stream)
    }
    const current = await (wasRestored ? this.#loader.loadFullForCommand(stream) : this.#loader.load(stream))
    if (current.revision >= actualRevision) {
      return current
    }
    if ((await waitForRevision(this.#store.raw, stream, actualRevision)) === 'readable') {
      return this.#loader.load(stream)
    }
    // The server hides the events, but the next append must still expect their revision.
    this.#loader.reportTruncated(stream, actualRevision + 1)
    return { ...current, revision: actualRevision }
  }

  /** Returns undefined if `compute` needs history that compaction has removed. Any other error propagates. */
  #unlessFullStateNeeded<Value>(compute: () => Value): Value | undefined {
    try {
      return compute()
    } catch (error) {
      if (!this.#compaction.needsFullState(error)) {
        throw error
      }
      return undefined
    }
  }
}

/**
 * Compares an event with its stored version, to tell whether this process wrote it. This works only if the caller adds a random salt to the
 * metadata, so that two processes never produce the same content.
 */
const hasSameContent = (event: EventToAppend, stored: RecordedEvent | undefined): boolean =>
  stored !== undefined && isDeepStrictEqual([event.data, event.metadata], [stored.data, stored.metadata])
