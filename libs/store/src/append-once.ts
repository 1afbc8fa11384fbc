import { createKeyedBatcher, forEachConcurrent } from '#async'
import type { EventStore } from './event-store.js'
import type { EventToAppend, RecordedEvent } from './event.js'
import { AggregateStore } from './aggregate-store.js'
import { chunkForAppend } from './append-rules.js'

/**
 * Appends events to a stream that has many writers, and stores each event ID only once. Resolves when all events are durable.
 *
 * @throws StoreUnavailableError if the store failed. The events may or may not have been written.
 */
export type DeduplicatingAppender = (stream: string, events: readonly EventToAppend[]) => Promise<void>

export interface DeduplicatingAppenderOptions {
  /**
   * Whether a caller may append an event ID that is already in the stream. If true, all IDs in the stream are read and cached. If false,
   * every call must use new IDs, and only the last event of the stream is read. Default: true.
   */
  readonly repeats?: boolean
}

/** The maximum number of cached event IDs across all streams, at about 100 bytes each. A longer stream is read in full for each append. */
const maxCachedIds = 500_000

/**
 * Creates an append function that never stores an event ID twice. It relies on the store's own deduplication if that is reliable.
 * Otherwise, it uses optimistic concurrency: when two writers race, the slower one gets a conflict and reads the other's events before it
 * retries. Events that arrive while an append is in flight are batched into the next append.
 */
export const createDeduplicatingAppender = (
  store: EventStore,
  { repeats = true }: DeduplicatingAppenderOptions = {},
): DeduplicatingAppender => {
  if (store.alwaysDeduplicates) {
    return (stream, events) => forEachConcurrent(events, (event) => store.append(stream, [event], 'any'))
  }

  const streams = new AggregateStore<Set<string> | undefined>({
    store,
    initialState: () => undefined,
    evolve: repeats ? addEventIds : () => undefined,
    lastEventOnly: !repeats,
    weigh: (ids) => ids?.size ?? 0,
    maxWeight: maxCachedIds,
  })
  return createKeyedBatcher(async (stream: string, calls: readonly (readonly EventToAppend[])[]) => {
    const uniqueEvents = [...new Map(calls.flat().map((event) => [event.id, event])).values()]
    for (const chunk of chunkForAppend(uniqueEvents, getJsonLength)) {
      await streams.handle(stream, (storedIds) => ({ events: chunk.filter(({ id }) => !storedIds?.has(id)), result: undefined }), {
        verifyAuthor: false,
      })
    }
    return calls.map(() => undefined)
  })
}

/** Adds the events' IDs to the set in place. Mutating the set is safe, because events are never removed from the stream. */
const addEventIds = (ids: Set<string> = new Set(), events: readonly RecordedEvent[]): Set<string> => {
  for (const { id } of events) {
    ids.add(id)
  }
  return ids
}

const getJsonLength = (event: EventToAppend): number => JSON.stringify(event).length
