import { isDeepStrictEqual } from 'node:util'
import { LRUCache } from 'lru-cache'
import { KeyedMutex } from '#async'
import { StoreUnavailable, type EventStore } from './event-store.js'
import type { EventToAppend, RecordedEvent } from './event.js'

/** Too many others wrote to the stream in between. The outward answer is 503, as for a store that is unavailable. */
export class ConcurrencyExhausted extends StoreUnavailable {
  override readonly name = 'ConcurrencyExhausted'
}

/** A stream folded up to `revision`. Readers share it: it is never changed in place. */
export interface Folded<State> {
  readonly state: State
  /** Of the stream's last event; -1 while there is none. */
  readonly revision: number
  /** Of that event in the log; -1n while there is none. */
  readonly position: bigint
}

/** The result of a decision: events to append (perhaps none; JSON, without `undefined`), and an answer for the caller. */
export interface Decision<Result> {
  readonly events: readonly EventToAppend[]
  readonly result: Result
}

/** Pure: on a conflict it is asked again with what came in between. `revision` is -1 while the stream has no event. */
export type Decide<State, Result> = (state: State, revision: number) => Decision<Result>

export interface Handled<State, Result> extends Folded<State> {
  readonly result: Result
  /** Ids that this call wrote; with `certain: false` also those that another process wrote at the same moment. */
  readonly appended: readonly string[]
}

export interface HandleOptions {
  /** True if it matters who wrote: then the events in the stream are compared, where the store cannot tell. Default true. */
  readonly certain?: boolean
  /** The stream is likely to be empty: where nothing is held of it, it is only read if the store says otherwise. Default false. */
  readonly isNew?: boolean
  /**
   * Asked before a stream is read whole because the decision needs it: `true` when the decision has since learnt what it needs, and
   * can be taken on the reduced state.
   */
  readonly learn?: () => Promise<boolean>
}

/** States of long streams without what further events hardly ever depend on. */
export interface ReducedStates<State> {
  /** Gives the same state where nothing can be left out. */
  readonly reduce: (state: State) => State
  readonly isReduced: (state: State) => boolean
  /** True if `evolve` or a decision threw this because it needs the part that was left out. It is called again with the whole state. */
  readonly needsWhole: (error: unknown) => boolean
  /** Called with both forms of one revision when a reader has asked for the whole. */
  readonly compare?: (stream: string, reduced: State, whole: State) => void
  /** A reduced state that was stored, to read on from. */
  readonly stored?: (stream: string) => Folded<State> | undefined
}

export interface StreamHandlerOptions<State> {
  readonly store: EventStore
  readonly initial: () => State
  /**
   * Folds further events, in their order. Must be pure and give a new state: readers still hold the old one.
   * It gets many at once, since some folds are cheaper that way.
   */
  readonly evolve: (state: State, events: readonly RecordedEvent[]) => State
  /** The state does not depend on what stands in the stream already: of one that is not held only the last event is read. */
  readonly fromEnd?: boolean
  /** Default: states are held whole. */
  readonly reduced?: ReducedStates<State>
  /** Weight of a state in the cache, in a unit of the caller's choice. Default: 1 each. */
  readonly weigh?: (state: State) => number
  /** How much weight the cache holds before the least recently used goes. Default 10,000. */
  readonly maxWeight?: number
  /** Called once for each stream whose events before that revision are gone: the store lets people limit how much it keeps. */
  readonly onTruncated?: (stream: string, revision: number) => void
  /** The memory is dropped when this gives another value. */
  readonly heldFor?: () => unknown
  /** How often a decision is tried against other writers. Default 20. */
  readonly maxAttempts?: number
}

export interface StreamHandler<State> {
  /** The stream's state as of now, at least as new as everything acknowledged before. It may be reduced. */
  load(stream: string): Promise<Folded<State>>
  /** The same with nothing left out. Takes time and memory in proportion to the stream: long ones are read one after another. */
  loadWhole(stream: string): Promise<Folded<State>>
  /**
   * Decides on the state that is held, or on the stream as it is read, and appends at that revision; when another writer
   * was faster, reads on and decides again. A decision to write nothing is only taken on what was read just now.
   * Calls for one stream take turns within the process. The answer holds the state after the append.
   *
   * @throws ConcurrencyExhausted after `maxAttempts` conflicts
   * @throws StoreUnavailable the outcome may be unknown: the caller repeats with the same ids
   */
  handle<Result>(stream: string, decide: Decide<State, Result>, options?: HandleOptions): Promise<Handled<State, Result>>
}

interface Held<State> {
  readonly folded: Folded<State>
  /** As the store has confirmed it: where to read on from. */
  readonly confirmed: Folded<State>
  /** It was read whole because that was needed, and may be needed again: it stays whole up to this revision. */
  readonly wholeUntil: number
}

const eventsAFold = 2000
/** After so many events that were folded without confirmation, the stream is read again. */
const maxUnconfirmed = 50

/** Handles commands on streams that all fold to the same kind of state; those used last are held in memory, as far as they are durable. */
export const createStreamHandler = <State>(options: StreamHandlerOptions<State>): StreamHandler<State> => {
  const {
    store,
    evolve,
    fromEnd = false,
    weigh = () => 1,
    maxWeight = 10_000,
    maxAttempts = 20,
    heldFor = () => undefined,
    onTruncated,
    reduced = { reduce: (state) => state, isReduced: () => false, needsWhole: () => false },
  } = options
  const { reduce, isReduced, needsWhole, stored, compare } = reduced
  const cache = new LRUCache<string, Held<State>>({
    maxSize: maxWeight,
    sizeCalculation: ({ folded: { state } }) => Math.max(1, Math.ceil(weigh(state))),
  })
  const nothing: Folded<State> = { state: options.initial(), revision: -1, position: -1n }
  let heldSince = heldFor()
  const dropOutdated = (): void => {
    const now = heldFor()
    if (now !== heldSince) cache.clear()
    heldSince = now
  }
  const truncated = new Set<string>()
  const noteTruncated = (stream: string, revision: number): void => {
    if (!truncated.has(stream)) onTruncated?.(stream, revision)
    truncated.add(stream)
  }
  const writers = new KeyedMutex()
  const readers = new KeyedMutex()
  const wholes = new KeyedMutex()

  /** Returns undefined if `compute` needs the whole state. Any other error is a bug and propagates. */
  const attempt = <T>(compute: () => T): T | undefined => {
    try {
      return compute()
    } catch (error) {
      if (!needsWhole(error)) throw error
      return undefined
    }
  }
  const fold = ({ state }: Folded<State>, events: readonly RecordedEvent[]): Folded<State> => {
    const last = events.at(-1)!
    return { state: evolve(state, events), revision: last.revision, position: last.position }
  }
  /** Holds what was read, without what is hardly ever needed. */
  const hold = (stream: string, folded: Folded<State>, confirmed = folded, wholeUntil = cache.get(stream)?.wholeUntil ?? -1): void => {
    const held = folded.revision < wholeUntil ? folded : { ...folded, state: reduce(folded.state) }
    cache.set(stream, { folded: held, confirmed: confirmed === folded ? held : confirmed, wholeUntil })
  }
  const readFrom = async (stream: string, start: Folded<State>): Promise<Folded<State>> => {
    let folded = start
    let events: RecordedEvent[] = []
    const onlyLast = fromEnd && folded.revision < 0
    for await (const event of store.readStream(stream, onlyLast ? { direction: 'backwards', limit: 1 } : { from: folded.revision + 1 })) {
      if (folded.revision < 0 && events.length === 0 && event.revision > 0 && !onlyLast) noteTruncated(stream, event.revision)
      events.push(event)
      if (events.length < eventsAFold) continue
      folded = fold(folded, events)
      events = []
    }
    if (events.length > 0) return fold(folded, events)
    if (!store.isDeleted?.(stream)) return folded
    cache.delete(stream)
    return nothing
  }
  const readWhole = async (stream: string): Promise<Folded<State>> => {
    const folded = await readFrom(stream, nothing)
    // It is likely to be needed again: callbacks that are late come together. The longer the stream, the longer it is held whole.
    if (folded.revision >= 0) hold(stream, folded, folded, folded.revision * 1.125)
    return folded
  }
  const readOn = async (stream: string): Promise<Folded<State>> => {
    try {
      const start = cache.get(stream)?.confirmed
      const folded = await readFrom(stream, start ?? stored?.(stream) ?? nothing)
      if (folded.revision >= 0 && folded !== start) hold(stream, folded)
      return folded
    } catch (error) {
      if (!needsWhole(error)) throw error
      return readWhole(stream)
    }
  }
  /** Reads only what came after the state that is held, and nothing where the store knows that nothing came. */
  const refresh = async (stream: string): Promise<Folded<State>> => {
    dropOutdated()
    const { confirmed } = cache.get(stream) ?? {}
    if (confirmed && store.revisionOf?.(stream) === confirmed.revision) return confirmed
    return readers.runExclusive(stream, () => {
      dropOutdated()
      return readOn(stream)
    })
  }
  const refreshWhole = (stream: string): Promise<Folded<State>> =>
    readers.runExclusive(stream, async () => {
      dropOutdated()
      const held = cache.get(stream)?.confirmed
      return held && !isReduced(held.state) ? readOn(stream) : readWhole(stream)
    })

  /** @returns the stream's revision when another writer was faster */
  const write = async <Result>(stream: string, before: Folded<State>, { events, result }: Decision<Result>, certain: boolean) => {
    const written = await store.append(stream, events, before.revision < 0 ? 'noStream' : before.revision)
    if (!written.ok) return written.actual
    const { revision, position, idempotent } = written
    const from = revision - events.length + 1
    if (from === before.revision + 1 && (idempotent === false || (idempotent === 'unknown' && !certain))) {
      const folded = attempt(() =>
        fold(
          before,
          events.map((event, index) => ({ ...event, stream, revision: from + index, position })),
        ),
      )
      const appended = events.map(({ id }) => id)
      if (!folded) return { ...(await refreshWhole(stream)), result, appended }
      // Not told whether another process wrote others of the same ids, the next reading begins where that was certain.
      const confirmed = idempotent === false ? folded : (cache.get(stream)?.confirmed ?? before)
      hold(stream, folded, confirmed)
      return { ...folded, result, appended }
    }
    // Another process may have written the same ids at the same moment: what is there is folded in any case.
    const standing = new Map<string, RecordedEvent>()
    for await (const event of store.readStream(stream, { from, limit: events.length })) standing.set(event.id, event)
    const appended = events.filter((event) => isSame(event, standing.get(event.id))).map(({ id }) => id)
    return { ...(await refresh(stream)), result, appended }
  }

  /** The state in memory may be behind: the store checks an append; any other decision is not taken on it. */
  const decideOnHeld = <Result>(stream: string, decide: Decide<State, Result>, isNew: boolean) => {
    const { folded: current = isNew ? nothing : undefined, confirmed = nothing } = cache.get(stream) ?? {}
    if (!current || current.revision - confirmed.revision > maxUnconfirmed) return undefined
    const decision = attempt(() => decide(current.state, current.revision))
    return decision?.events.length ? { current, decision } : undefined
  }

  /** Decides on what was read just now, and on the whole stream where that is needed. */
  const decideOn = async <Result>(
    stream: string,
    read: Folded<State>,
    decide: Decide<State, Result>,
    learn?: HandleOptions['learn'],
  ): Promise<{ readonly current: Folded<State>; readonly decision: Decision<Result> }> => {
    try {
      return { current: read, decision: decide(read.state, read.revision) }
    } catch (error) {
      if (!needsWhole(error)) throw error
      if (await learn?.()) return decideOn(stream, read, decide)
      const whole = await refreshWhole(stream)
      return { current: whole, decision: decide(whole.state, whole.revision) }
    }
  }

  const handle = async <Result>(stream: string, decide: Decide<State, Result>, { certain = true, isNew = false, learn }: HandleOptions) => {
    let { current, decision } = decideOnHeld(stream, decide, isNew) ?? (await decideOn(stream, await refresh(stream), decide, learn))
    for (let attempts = 1; decision.events.length > 0; attempts += 1) {
      const met = await write(stream, current, decision, certain)
      if (typeof met === 'object') return met
      if (attempts === maxAttempts) throw new ConcurrencyExhausted(`${maxAttempts} attempts to append to ${stream} met other writers`)
      // The store has less than what is held: an older copy was restored.
      if (met < current.revision) cache.delete(stream)
      const read = await (met < current.revision ? refreshWhole(stream) : refresh(stream))
      // All events up to there were truncated at the store: it goes on from where the stream is.
      if (read.revision < met) noteTruncated(stream, met + 1)
      ;({ current, decision } = await decideOn(stream, read.revision < met ? { ...read, revision: met } : read, decide, learn))
    }
    return { ...current, result: decision.result, appended: [] }
  }

  return {
    load: refresh,
    loadWhole: async (stream) => {
      const current = await refresh(stream)
      if (!isReduced(current.state)) return current
      // A whole state for one reader is not kept: decisions hardly ever need it.
      const whole = await wholes.runExclusive('', () => readFrom(stream, nothing))
      if (whole.revision === current.revision) compare?.(stream, current.state, whole.state)
      return whole
    },
    handle: (stream, decide, how = {}) =>
      writers.runExclusive(stream, () =>
        handle(stream, decide, how).catch((error: unknown) => {
          cache.delete(stream)
          throw error
        }),
      ),
  }
}

/** Where it matters who wrote, the metadata holds something random: then no two processes ever write the same. */
const isSame = (event: EventToAppend, standing: RecordedEvent | undefined): boolean =>
  standing !== undefined && isDeepStrictEqual([event.data, event.metadata], [standing.data, standing.metadata])
