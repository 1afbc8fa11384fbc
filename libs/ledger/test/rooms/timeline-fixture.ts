import { foldRoom, type RoomEvent } from '#room'
import { CacheInvalidation, type EventStore, type ReadStreamOptions } from '#store'
import { createEmbeddedProjections, projectionDefinitions } from '#store/projections'
import { TimelineCache } from '../../src/rooms/timeline/timeline-cache.js'

export const roomId = 'r'

/** Creates a timeline cache over a room stream that the test can change, and counts the events that are read from the stream. */
export const createTimelineFixture = (factsPerSegment?: number) => {
  const stream = { events: [] as readonly RoomEvent[], invalidate: () => store.invalidation.invalidate([`room-${roomId}`]), readCount: 0 }
  const store = {
    invalidation: new CacheInvalidation(),
    async *readStream(name: string, { from = 0, limit = Infinity, neededRevisions }: ReadStreamOptions = {}) {
      for (const event of stream.events.filter(({ revision }) => revision >= from).slice(0, limit)) {
        if (neededRevisions?.includes(event.revision) === false) {
          continue
        }
        stream.readCount += 1
        yield { ...event, stream: name, position: BigInt(event.revision) }
      }
    },
  } as unknown as EventStore
  const loadRoom = async () => ({ state: foldRoom(stream.events), revision: stream.events.at(-1)?.revision ?? -1, position: 0n })
  return { stream, store, timelines: new TimelineCache({ store, loadRoom, factsPerSegment }) }
}

/** `readEmittedFor` projects the events that it is given, so it needs no store. */
export const projections = createEmbeddedProjections({} as EventStore, projectionDefinitions)
