import { isOnAirEventType, onAirEventTypes, perRoomStreamPrefixes, roomEventTypes, roomStreamPrefix } from '#room'
import type { RecordedEvent, EventStore } from '#store'
import { decodeFeedCursor, type FeedLocation } from './cursor.js'
import { readStreamsAfter } from './read-streams.js'

/** The event types that a feed filter accepts. */
export const feedEventTypes: readonly string[] = [...roomEventTypes, ...onAirEventTypes]

export interface FeedFilter {
  /** Event type names without the `room-ledger.` prefix, such as `OwnerChanged`. Defaults to all types except the on-air events. */
  readonly types?: readonly string[] | undefined
  readonly roomId?: string | undefined
}

/** Returns the prefixes of the streams that can contain matching events. */
export const getStreamPrefixes = ({ types }: FeedFilter): readonly string[] =>
  types?.some(isOnAirEventType) ? perRoomStreamPrefixes : [roomStreamPrefix]

/** Returns the streams of one room that can contain matching events. */
export const getStreamsOfRoom = (roomId: string, filter: FeedFilter): readonly string[] =>
  getStreamPrefixes(filter).map((prefix) => prefix + roomId)

/** Returns a predicate that tests events against the filter. */
export const createEventMatcher = (filter: FeedFilter): ((event: RecordedEvent) => boolean) => {
  const matchingTypes = new Set<string>(filter.types ?? roomEventTypes)
  const streams = filter.roomId === undefined ? undefined : getStreamsOfRoom(filter.roomId, filter)
  return (event) => matchingTypes.has(event.type) && (streams?.includes(event.stream) ?? true)
}

/** Where a read starts. The cursor is optional. Without it, reading a single room requires a binary search for the revision to start at. */
type StartLocation = Pick<FeedLocation, 'position'> & Partial<FeedLocation>

/**
 * Reads the events after a location in recording order, without filtering by type. It reads only the streams that can contain a match.
 * @param limit The maximum number of events to read, of any type.
 */
export const readUnfilteredEventsAfter = async (
  store: EventStore,
  { position, cursor }: StartLocation,
  filter: FeedFilter,
  limit?: number,
): Promise<AsyncIterable<RecordedEvent>> => {
  if (filter.roomId === undefined) {
    return store.readAll({ after: position, prefixes: getStreamPrefixes(filter), limit })
  }
  const event = cursor === undefined ? undefined : decodeFeedCursor(cursor)
  return readStreamsAfter(store, getStreamsOfRoom(filter.roomId, filter), { position, event }, limit)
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
