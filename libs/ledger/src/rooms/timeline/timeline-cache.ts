import { KeyedMutex, yieldIfBusy } from '#async'
import {
  createFirstSnapshot,
  createSegment,
  estimateEventsBytes,
  estimateRoomBytes,
  initialLifecycle,
  toRoomStreamName,
  type RoomEvent,
  type RoomState,
  type TimelineSegment,
} from '#room'
import { StreamCache, type EventStore, type VersionedState, type CacheSource } from '#store'
import { OperationIndex } from './operation-index.js'
import type { RoomTimeline } from './room-timeline.js'
import { defaultFactsPerSegment, addEventsToSegments } from './segment-builder.js'
import { OutdatedSegmentError, SegmentReader } from './segment-reader.js'
import { bytesPerOwnership } from './segment-ownerships.js'

export interface TimelineCacheOptions {
  readonly store: EventStore
  /** Loads the room's current state, which includes every acknowledged append. */
  readonly loadRoom: (roomId: string) => Promise<VersionedState<RoomState>>
  /** Called after a timeline has been built from scratch, but not after a cached timeline has been extended. */
  readonly onBuilt?: (timeline: RoomTimeline) => Promise<void>
  /** The minimum number of facts in a timeline segment. Default: 80. */
  readonly factsPerSegment?: number | undefined
}

/** Limits the approximate size of all cached timelines, in bytes. It is enough for about half a million facts. */
const maxCachedBytes = 52 * 1024 * 1024
const bytesPerOperation = 400

/** The maximum number of times to run a query. A query is retried if events are rewritten while it runs. */
const maxAttempts = 3

/**
 * Builds a room's timeline when a query first needs it, and adds newly recorded events on later queries. Callback processing never uses
 * this cache.
 */
export class TimelineCache {
  readonly #options: TimelineCacheOptions
  readonly #timelines: StreamCache<RoomTimeline>
  /** Concurrent queries for one room wait for the same update. */
  readonly #updateMutex = new KeyedMutex()
  /** The reader caches by segment. A rebuilt timeline has new segments, so it never sees events from before an invalidation. */
  readonly #reader: SegmentReader

  constructor(options: TimelineCacheOptions) {
    this.#options = options
    this.#timelines = new StreamCache({ invalidation: options.store.invalidation, maxSize: maxCachedBytes, sizeOf: estimateTimelineBytes })
    this.#reader = new SegmentReader(options.store)
  }

  /** Runs a query on a room's current timeline. The query may run more than once. */
  async query<Result>(roomId: string, run: (timeline: RoomTimeline) => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt += 1) {
      const isLastAttempt = attempt === maxAttempts
      const source = this.#getSource(roomId)
      try {
        const timeline = await this.#updateMutex.runExclusive(roomId, () => this.#update(roomId))
        await yieldIfBusy()
        const result = await run(timeline)
        if (!this.#timelines.isOutdated(source) || isLastAttempt) {
          return result
        }
      } catch (error) {
        this.#timelines.delete(roomId)
        if (!(error instanceof OutdatedSegmentError) || isLastAttempt) {
          throw error
        }
      }
    }
  }

  #getSource(roomId: string): CacheSource {
    return { stream: toRoomStreamName(roomId), version: this.#timelines.version }
  }

  async #update(roomId: string): Promise<RoomTimeline> {
    const source = this.#getSource(roomId)
    const { state: room, revision } = await this.#options.loadRoom(roomId)
    const cached = this.#timelines.get(roomId)
    // A stream loses events if it is truncated or deleted in the store, or if an older backup is restored.
    const isReusable = cached !== undefined && cached.revision <= revision && cached.room.firstRevision === room.firstRevision
    const previous = isReusable ? cached : this.#createEmptyTimeline(roomId, room)
    if (previous.revision === revision) {
      return previous
    }

    const batches = indexOperations(this.#reader.readRange(roomId, previous.revision + 1, revision), previous.operations)
    const timeline = { ...previous, room, revision, segments: await addEventsToSegments(previous, batches) }
    if (!this.#timelines.isOutdated(source)) {
      this.#timelines.set(roomId, timeline, source)
      if (!isReusable) {
        await this.#options.onBuilt?.(timeline)
      }
    }
    return timeline
  }

  #createEmptyTimeline(roomId: string, room: RoomState): RoomTimeline {
    const segments = [createSegment(createFirstSnapshot(room.emptied ?? initialLifecycle), [], [])]
    const minFacts = this.#options.factsPerSegment ?? defaultFactsPerSegment
    return { roomId, room, revision: -1, segments, operations: new OperationIndex(), reader: this.#reader, minFacts }
  }
}

async function* indexOperations(
  batches: AsyncIterable<readonly RoomEvent[]>,
  operations: OperationIndex,
): AsyncGenerator<readonly RoomEvent[]> {
  for await (const batch of batches) {
    for (const event of batch) {
      operations.add(event)
    }
    yield batch
  }
}

/** The number of segments to sample when estimating the size of a timeline. */
const sampleSize = 4

/**
 * Estimates a timeline's memory use. The estimate is capped at a quarter of the cache size, so that even a very long timeline can be
 * cached. Otherwise, every query would have to rebuild it.
 */
const estimateTimelineBytes = ({ segments, operations, room }: RoomTimeline): number => {
  const step = Math.ceil(segments.length / sampleSize)
  const sample = segments.filter((_, index) => index % step === step - 1)
  const averageBytes = sample.reduce((sum, segment) => sum + estimateSegmentBytes(segment), 0) / sample.length
  const bytes = averageBytes * segments.length + operations.size * bytesPerOperation + estimateRoomBytes(room)
  return Math.ceil(Math.min(bytes, maxCachedBytes / 4))
}

const estimateSegmentBytes = ({ snapshot, revisions, ownerRevisions, uncertainPeriods, ownerCaveats }: TimelineSegment): number => {
  const jsonBytes = JSON.stringify([snapshot.life, uncertainPeriods, ownerCaveats]).length
  const ownerBytes = (8 + bytesPerOwnership) * ownerRevisions.length
  const earlierBytes = estimateEventsBytes(snapshot.earlierFacts.map(({ fact }) => fact))
  return 1_000 + jsonBytes + ownerBytes + earlierBytes + 80 * snapshot.values.size + 8 * revisions.length
}
