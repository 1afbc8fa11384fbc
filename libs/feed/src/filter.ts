import { roomEventTypes, toRoomStreamName, roomStreamPrefix } from '#room'
import { bisectStream, readStreamFromLog, StreamAccessDeniedError, type RecordedEvent, type EventStore } from '#store'
import { decodeFeedCursor, type FeedLocation } from './cursor.js'

export interface FeedFilter {
  /** Event type names without the `room-ledger.` prefix, such as `OwnerChanged`. Defaults to all types. */
  readonly types?: readonly string[] | undefined
  readonly roomId?: string | undefined
}

/** Returns a predicate for the filter. It rejects the events that other programs have written to a room's stream. */
export const createEventMatcher = ({ types, roomId }: FeedFilter): ((event: RecordedEvent) => boolean) => {
  const matchingTypes = new Set<string>(types ?? roomEventTypes)
  const stream = roomId === undefined ? undefined : toRoomStreamName(roomId)
  return (event) => event.foreign === undefined && matchingTypes.has(event.type) && (stream === undefined || event.stream === stream)
}

/** Where a read starts. The cursor is optional, but without it, a single-room read needs a binary search to find its first revision. */
type StartLocation = Pick<FeedLocation, 'position'> & Partial<FeedLocation>

/**
 * Reads the events after a location in recording order, without filtering by type. If `roomId` is set, reads only that room's stream.
 * @param limit The maximum number of events to read, of any type.
 */
export const readUnfilteredEventsAfter = async (
  store: EventStore,
  { position, cursor }: StartLocation,
  { roomId }: Pick<FeedFilter, 'roomId'>,
  limit?: number,
): Promise<AsyncIterable<RecordedEvent>> => {
  if (roomId === undefined) {
    return store.readAll({ after: position, prefixes: [roomStreamPrefix], limit })
  }
  const decoded = cursor === undefined ? undefined : decodeFeedCursor(cursor)
  return readStreamAfter(store, toRoomStreamName(roomId), position, decoded?.roomId === roomId ? decoded.revision + 1 : undefined, limit)
}

/**
 * Reads a stream's events after a log position. If an ACL protects the stream, they are read from the log, as for an unfiltered feed.
 * @param from The revision of the first event after the position, if it is known.
 */
export async function* readStreamAfter(
  store: EventStore,
  stream: string,
  position: bigint,
  from: number | undefined,
  limit: number | undefined,
): AsyncGenerator<RecordedEvent> {
  let lastPosition = position
  try {
    const firstRevision = from ?? (await bisectStream(store, stream, (event) => event.position <= position))
    for await (const event of store.readStream(stream, { from: firstRevision, limit })) {
      lastPosition = event.position
      yield event
    }
  } catch (error) {
    if (!(error instanceof StreamAccessDeniedError)) {
      throw error
    }
    yield* readStreamFromLog(store, stream, lastPosition, limit)
  }
}

/** Reads the matching events after a location, in their stored form and in recording order. */
export async function* readMatchingEventsAfter(store: EventStore, place: StartLocation, filter: FeedFilter): AsyncGenerator<RecordedEvent> {
  const isMatch = createEventMatcher(filter)
  for await (const event of await readUnfilteredEventsAfter(store, place, filter)) {
    if (isMatch(event)) {
      yield event
    }
  }
}
