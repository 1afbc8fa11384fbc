import { yieldIfBusy } from '#async'
import {
  createSegment,
  findFirstAffectedSegment,
  findSegmentAt,
  buildSegmentTimeline,
  splitIntoSegments,
  type RoomEvent,
  type SegmentSnapshot,
  type TimelineSegment,
} from '#room'
import { toSegmentEvents, type SegmentReader } from './segment-reader.js'

/** The minimum number of facts in a segment, unless the caller chooses another. */
export const defaultFactsPerSegment = 80

/** The number of events that `addInBatches` folds at a time. */
const eventsPerBatch = 100

/**
 * Groups events into timeline segments. Add batches of events in the order in which they occurred. Within a batch, the order does not
 * matter.
 */
export class SegmentBuilder {
  readonly #minFacts: number
  readonly #segments: TimelineSegment[]
  #snapshot: SegmentSnapshot
  #events: readonly RoomEvent[] = []
  /**
   * The builder next tries to split off a segment when this many events are pending. A long sequence of facts may have no safe split point,
   * so the threshold doubles to keep the total work linear. For example, if 200 events remain after one attempt, the next attempt is at
   * 400.
   */
  #nextSplitAt = 0

  /** @param snapshot The state at the end of `earlierSegments`. The builder does not change those segments. */
  constructor(earlierSegments: readonly TimelineSegment[], snapshot: SegmentSnapshot, minFacts: number) {
    this.#segments = [...earlierSegments]
    this.#snapshot = snapshot
    this.#minFacts = minFacts
  }

  /** True if the event would change a segment that is already complete. Such an event must not be added. */
  isLate(event: RoomEvent): boolean {
    return findFirstAffectedSegment(this.#segments, this.#snapshot.start, event) < this.#segments.length
  }

  /** @param completeUntil If set, more events from this time on will be added, whether or not they are late. */
  async add(events: readonly RoomEvent[], completeUntil?: string): Promise<void> {
    this.#events = this.#events.concat(events)
    if (this.#events.length >= this.#nextSplitAt) {
      await this.#split(completeUntil)
    }
  }

  /** Adds a long list of events without blocking the event loop. The list may be unsorted, but must follow all earlier lists. */
  async addInBatches(events: readonly RoomEvent[]): Promise<void> {
    const sorted = events.toSorted(compareByEventTime)
    for (let offset = 0; offset < sorted.length; offset += eventsPerBatch) {
      const batch = sorted.slice(offset, offset + eventsPerBatch)
      await this.add(batch, batch.at(-1)!.metadata.occurredAt)
    }
  }

  /** Returns all segments, and the events of the last one. */
  async finish() {
    await this.#split()
    const lastEvents = toSegmentEvents(this.#events)
    const last = createSegment(this.#snapshot, buildSegmentTimeline(this.#snapshot, lastEvents.facts), lastEvents.calls)
    return { segments: [...this.#segments, last], lastEvents }
  }

  async #split(completeUntil?: string): Promise<void> {
    if (this.#events.length <= this.#minFacts) {
      return
    }
    await yieldIfBusy()
    const pending = { snapshot: this.#snapshot, ...toSegmentEvents(this.#events) }
    const { segments, tail } = splitIntoSegments(pending, this.#minFacts, completeUntil)
    this.#segments.push(...segments)
    this.#snapshot = tail.snapshot
    this.#events = [...tail.facts, ...tail.calls]
    this.#nextSplitAt = 2 * this.#events.length
  }
}

/** A room's timeline segments, with the reader and settings needed to rebuild them. */
export interface SegmentSource {
  readonly roomId: string
  readonly segments: readonly TimelineSegment[]
  readonly reader: SegmentReader
  /**
   * The minimum number of facts in a segment. After that, the segment ends at the first point where later facts can no longer change how
   * its facts are interpreted.
   */
  readonly minFacts: number
}

/**
 * Adds newly recorded events to a room's segments. An event that belongs to the last segment is applied immediately. An event that belongs
 * to an earlier segment invalidates the snapshots of all later segments. Those segments are rebuilt in a single pass, after all new events
 * have been read.
 */
export const addEventsToSegments = async (
  source: SegmentSource,
  batches: AsyncIterable<readonly RoomEvent[]>,
): Promise<readonly TimelineSegment[]> => {
  const { roomId, segments, reader, minFacts } = source
  const last = segments.at(-1)!
  const builder = new SegmentBuilder(segments.slice(0, -1), last.snapshot, minFacts)
  const { facts, calls } = await reader.readSegment(roomId, last)
  await builder.add([...facts, ...calls])

  const lateEvents: RoomEvent[] = []
  for await (const batch of batches) {
    const { late = [], current = [] } = Object.groupBy(batch, (event) => (builder.isLate(event) ? 'late' : 'current'))
    lateEvents.push(...late)
    await builder.add(current)
  }
  const extended = await builder.finish()
  reader.replaceCachedEvents(last, extended.segments.at(-1)!, extended.lastEvents)
  return lateEvents.length === 0 ? extended.segments : insertLateEvents({ ...source, segments: extended.segments }, lateEvents)
}

const insertLateEvents = async (
  { roomId, segments, reader, minFacts }: SegmentSource,
  lateEvents: readonly RoomEvent[],
): Promise<readonly TimelineSegment[]> => {
  const lateEventsByIndex = Map.groupBy(lateEvents, ({ metadata }) => findSegmentAt(segments, metadata.occurredAt))
  const [complete, { snapshot }] = [segments.slice(0, -1), segments.at(-1)!]
  const first = lateEvents.reduce((lowest, event) => Math.min(lowest, findFirstAffectedSegment(complete, snapshot.start, event)), Infinity)
  const builder = new SegmentBuilder(segments.slice(0, first), segments[first]!.snapshot, minFacts)
  for (let index = first; index < segments.length; index += 1) {
    const { facts, calls } = await reader.readSegment(roomId, segments[index]!)
    // An import may add thousands of events to one segment.
    await builder.addInBatches([...facts, ...calls, ...(lateEventsByIndex.get(index) ?? [])])
  }
  return (await builder.finish()).segments
}

const compareByEventTime = ({ metadata: a }: RoomEvent, { metadata: b }: RoomEvent): number =>
  a.occurredAt < b.occurredAt ? -1 : Number(a.occurredAt > b.occurredAt)

/** Selects the events that had been recorded by a given time or revision. */
export interface RecordedEventFilter {
  readonly includes: (event: RoomEvent) => boolean
  readonly includesAll: (segment: TimelineSegment) => boolean
  readonly includesAny: (segment: TimelineSegment) => boolean
}

/** Returns a room's segments with only the events that match the filter. Usually, only one segment has to be rebuilt. */
export const filterSegments = async (
  { roomId, segments, reader, minFacts }: SegmentSource,
  filter: RecordedEventFilter,
): Promise<readonly TimelineSegment[]> => {
  const first = segments.findIndex((segment) => !filter.includesAll(segment))
  if (first < 0) {
    return segments
  }
  const builder = new SegmentBuilder(segments.slice(0, first), segments[first]!.snapshot, minFacts)
  for (const segment of segments.slice(first).filter(filter.includesAny)) {
    const { facts, calls } = await reader.readSegment(roomId, segment)
    await builder.addInBatches([...facts, ...calls].filter(filter.includes))
  }
  return (await builder.finish()).segments
}
