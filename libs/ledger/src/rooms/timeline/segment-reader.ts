import { LRUCache } from 'lru-cache'
import { yieldIfBusy } from '#async'
import { isRoomNotFound } from '#live-engine'
import {
  estimateEventsBytes,
  isFact,
  isRequestOrOutcome,
  keepFirstCopies,
  readRoomEvents,
  sortAndDeduplicate,
  toInMemoryFact,
  toRoomStreamName,
  type RecordedFact,
  type RoomEvent,
  type SegmentEvents,
  type TimelineSegment,
} from '#room'
import { StoreUnavailableError, type EventLog } from '#store'

/** Each read parses at most this many events, which takes about a millisecond. */
const eventsPerRead = 100
/** The maximum number of unneeded events to read between two needed events. Beyond this, a separate read is cheaper. */
const maxSkippedEvents = 50

/** It is enough for 3,000 ordinary events, or a segment of the largest metadata. */
const maxCachedSegmentBytes = 2_400_000

/** Thrown when the stream no longer has an event that a segment refers to, because the stream was rewritten, truncated, or deleted. */
export class OutdatedSegmentError extends StoreUnavailableError {
  override readonly name = 'OutdatedSegmentError'
}

/** Reads the events of timeline segments from the store, and caches the most recently used ones. */
export class SegmentReader {
  readonly #store: Pick<EventLog, 'readStream'>
  readonly #events = new LRUCache<TimelineSegment, SegmentEvents>({
    maxSize: maxCachedSegmentBytes,
    sizeCalculation: ({ facts, calls }) => 1 + estimateEventsBytes(facts) + estimateEventsBytes(calls),
  })

  constructor(store: Pick<EventLog, 'readStream'>) {
    this.#store = store
  }

  /** @throws OutdatedSegmentError */
  async readSegment(roomId: string, segment: TimelineSegment): Promise<SegmentEvents> {
    const cached = this.#events.get(segment)
    if (cached) {
      return cached
    }
    const events = toSegmentEvents(await this.readRevisions(roomId, segment.revisions))
    this.#events.set(segment, events)
    return events
  }

  /**
   * Reads only the facts that the segment's ownership periods depend on.
   * @throws OutdatedSegmentError
   */
  async readOwnerFacts(roomId: string, segment: TimelineSegment): Promise<readonly RecordedFact[]> {
    const { ownerRevisions } = segment
    const cachedFacts = this.#events.get(segment)?.facts
    if (cachedFacts) {
      const neededRevisions = new Set(ownerRevisions)
      return cachedFacts.filter(({ revision }) => neededRevisions.has(revision))
    }
    return (await this.readRevisions(roomId, ownerRevisions)).filter(isFact)
  }

  /** Removes the `previous` segment from the cache, and caches the events of the segment that replaces it. */
  replaceCachedEvents(previous: TimelineSegment, segment: TimelineSegment, events: SegmentEvents): void {
    this.#events.delete(previous)
    this.#events.set(segment, events)
  }

  /**
   * Reads the room's events at the given revisions.
   * @param revisions The revisions to read, in ascending order.
   * @throws OutdatedSegmentError
   */
  async readRevisions(roomId: string, revisions: readonly number[]): Promise<readonly RoomEvent[]> {
    const wantedRevisions = new Set(revisions)
    const events: RoomEvent[] = []
    for (const run of groupByNearbyRevision(revisions, (revision) => revision)) {
      for await (const batch of this.readRange(roomId, run[0]!, run.at(-1)!, run)) {
        events.push(...batch.filter(({ revision }) => wantedRevisions.has(revision)))
      }
    }
    if (events.length < wantedRevisions.size) {
      throw new OutdatedSegmentError('The events of a room changed while they were being read.')
    }
    return events
  }

  /**
   * Yields the facts, requests, and outcomes from revision `first` to revision `last`, in small batches.
   * @param neededRevisions One group from `groupByNearbyRevision`. If given, the other events may be omitted.
   */
  async *readRange(roomId: string, first: number, last: number, neededRevisions?: readonly number[]): AsyncGenerator<readonly RoomEvent[]> {
    // Two copies of an event that is dated by its receipt have different times, so they could end up in different segments.
    const receiptDatedIds = new Set<string>()
    const isFirstCopy = ({ id, metadata }: RoomEvent): boolean => {
      const isRepeated = receiptDatedIds.has(id)
      if (metadata.timeSource === 'received') {
        receiptDatedIds.add(id)
      }
      return !isRepeated
    }
    for (let from = first; from <= last;) {
      await yieldIfBusy()
      const limit = Math.min(eventsPerRead, last - from + 1)
      const neededInBatch = neededRevisions?.filter((revision) => revision >= from && revision < from + limit)
      const options = { from, limit, neededRevisions: neededInBatch?.length === limit ? undefined : neededInBatch }
      const stored = await Array.fromAsync(this.#store.readStream(toRoomStreamName(roomId), options))
      if (stored.length === 0) {
        return
      }
      from = stored.at(-1)!.revision + 1
      yield readRoomEvents(stored, isRoomNotFound)
        .filter((event) => event.revision <= last && (isFact(event) || isRequestOrOutcome(event)) && isFirstCopy(event))
        .map((event) => (isFact(event) ? toInMemoryFact(event) : event))
    }
  }
}

/** Separates facts from requests and outcomes, and removes duplicates. */
export const toSegmentEvents = (events: readonly RoomEvent[]): SegmentEvents => ({
  facts: sortAndDeduplicate(events.filter(isFact)),
  calls: keepFirstCopies(events.filter(isRequestOrOutcome)),
})

/**
 * Groups items whose revisions are close enough to fetch in one read. The items must be sorted by revision. For example, revisions 1, 5,
 * and 200 form the groups `[1, 5]` and `[200]`.
 */
export const groupByNearbyRevision = <Item>(items: readonly Item[], getRevision: (item: Item) => number): readonly (readonly Item[])[] => {
  const runs: Item[][] = []
  for (const item of items) {
    const run = runs.at(-1)
    if (run && getRevision(item) - getRevision(run.at(-1)!) <= maxSkippedEvents + 1) {
      run.push(item)
    } else {
      runs.push([item])
    }
  }
  return runs
}
