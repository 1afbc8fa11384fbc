import { createKeyedBatcher, forEachConcurrent } from '#async'
import type { EventStore } from '../port/event-store.js'
import type { EventToAppend } from '../port/event.js'
import { chunkForAppend } from '../port/append-rules.js'
import { StreamCache } from './stream-cache.js'
import { preferredTailLength, StreamTail, type EventRefresher, type SearchLimit } from './stream-tail.js'

/**
 * Appends events to a stream that has many writers, and stores each event ID only once. Resolves when all events are durable.
 *
 * @param isSearchLimit Bounds the search for duplicates, which runs backward from the end of the stream.
 * @throws StoreUnavailableError if the store failed. The events may or may not have been written.
 */
export type DeduplicatingAppender = (stream: string, events: readonly EventToAppend[], isSearchLimit?: SearchLimit) => Promise<void>

export interface DeduplicatingAppenderOptions {
  /**
   * Whether a caller may append an event ID that is already in the stream. If true, a call without a search limit reads
   * and caches all IDs. If false, every call must use new IDs, and only the last event of the stream is read. Default: true.
   */
  readonly repeats?: boolean
  /** Runs before each attempt. On a shared store, no other writer's event can come between that call and the append. */
  readonly refresh?: EventRefresher
}

interface AppendCall {
  readonly events: readonly EventToAppend[]
  readonly isSearchLimit: SearchLimit
}

/** The number of cached event IDs across all streams. A very long tail counts for less than its length, so that it is never read twice. */
const maxCachedIds = 500_000
/** A tail also keeps two whole events, which count as this many IDs. */
const tailOverhead = 100

/**
 * Creates an append function that never stores an event ID twice. It relies on the store's own deduplication if that is reliable.
 * Otherwise, it uses optimistic concurrency. Events that arrive while an append is in flight are batched into the next append.
 */
export const createDeduplicatingAppender = (
  store: EventStore,
  { repeats = true, refresh }: DeduplicatingAppenderOptions = {},
): DeduplicatingAppender => {
  if (store.alwaysDeduplicates) {
    return (stream, events) =>
      forEachConcurrent(events, async (event) => store.append(stream, [refresh ? await refresh(event) : event], 'any'))
  }

  const tails = new StreamCache<StreamTail>({
    invalidation: store.invalidation,
    maxSize: maxCachedIds,
    sizeOf: ({ length }) => tailOverhead + Math.min(length, preferredTailLength),
  })
  const appendBatched = createKeyedBatcher(async (stream: string, calls: readonly AppendCall[]) => {
    const source = { stream, version: tails.version }
    const tail = tails.get(stream) ?? new StreamTail(store, stream)
    // An append that fails may still have succeeded, so the tail is cached again only on success.
    tails.delete(stream)
    const uniqueEvents = [...new Map(calls.flatMap(({ events }) => events).map((event) => [event.id, event])).values()]
    for (const chunk of chunkForAppend(uniqueEvents, getJsonLength)) {
      await tail.appendMissing(chunk, (event) => calls.every(({ isSearchLimit }) => isSearchLimit(event)), refresh)
    }
    tails.set(stream, tail, source)
    return calls.map(() => undefined)
  })
  return (stream, events, isSearchLimit = () => !repeats) => appendBatched(stream, { events, isSearchLimit })
}

const getJsonLength = (event: EventToAppend): number => JSON.stringify(event).length
