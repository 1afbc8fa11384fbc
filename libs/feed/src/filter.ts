import { roomEventTypes, toRoomStreamName, roomStreamPrefix } from '#room'
import { bisectStream, type RecordedEvent, type EventStore } from '#store'
import { decodeFeedCursor, type FeedLocation } from './cursor.js'

export interface FeedFilter {
  /** Short names (`OwnerChanged`); left out: all. */
  readonly types?: readonly string[] | undefined
  readonly roomId?: string | undefined
}

/** Tests events against the filter. Other programs may write events of their own into a room's stream: the feed leaves them out. */
export const createEventMatcher = ({ types, roomId }: FeedFilter): ((event: RecordedEvent) => boolean) => {
  const wanted = new Set<string>(types ?? roomEventTypes)
  const stream = roomId === undefined ? undefined : toRoomStreamName(roomId)
  return (event) => wanted.has(event.type) && (stream === undefined || event.stream === stream)
}

/** Without its cursor, a place in a room must be searched for. */
type After = Pick<FeedLocation, 'position'> & Partial<FeedLocation>

/** Events after a place in recorded order, those of one room from its own stream. @param limit events, whatever their type */
export const readUnfilteredEventsAfter = async (
  store: EventStore,
  { position, cursor }: After,
  { roomId }: Pick<FeedFilter, 'roomId'>,
  limit?: number,
): Promise<AsyncIterable<RecordedEvent>> => {
  if (roomId === undefined) {
    return store.readAll({ after: position, prefixes: [roomStreamPrefix], limit })
  }
  const stream = toRoomStreamName(roomId)
  const known = cursor === undefined ? undefined : decodeFeedCursor(cursor)
  const from = known?.roomId === roomId ? known.revision + 1 : await bisectStream(store, stream, (event) => event.position <= position)
  return store.readStream(stream, { from, limit })
}

/** Events after a place that pass the filter, as stored, in recorded order. */
export async function* readMatchingEventsAfter(store: EventStore, place: After, filter: FeedFilter): AsyncGenerator<RecordedEvent> {
  const isWanted = createEventMatcher(filter)
  for await (const event of await readUnfilteredEventsAfter(store, place, filter)) {
    if (isWanted(event)) {
      yield event
    }
  }
}
