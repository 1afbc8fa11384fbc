import { eventTypes, roomStreamOf, roomPrefix } from '#room'
import { bisect, type RecordedEvent, type EventStore } from '#store'
import { decodeCursor, type Place } from './cursor.js'

export interface FeedFilter {
  /** Short names (`OwnerChanged`); left out: all. */
  readonly types?: readonly string[] | undefined
  readonly roomId?: string | undefined
}

/** Tests events against the filter. Other programs may write events of their own into a room's stream: the feed leaves them out. */
export const wants = ({ types, roomId }: FeedFilter): ((event: RecordedEvent) => boolean) => {
  const wanted = new Set<string>(types ?? eventTypes)
  const stream = roomId === undefined ? undefined : roomStreamOf(roomId)
  return (event) => wanted.has(event.type) && (stream === undefined || event.stream === stream)
}

/** Without its cursor, a place in a room must be searched for. */
type After = Pick<Place, 'position'> & Partial<Place>

/** Events after a place in recorded order, those of one room from its own stream. @param limit events, whatever their type */
export const readAfter = async (
  store: EventStore,
  { position, cursor }: After,
  { roomId }: Pick<FeedFilter, 'roomId'>,
  limit?: number,
): Promise<AsyncIterable<RecordedEvent>> => {
  if (roomId === undefined) return store.readAll({ after: position, prefixes: [roomPrefix], limit })
  const stream = roomStreamOf(roomId)
  const known = cursor === undefined ? undefined : decodeCursor(cursor)
  const from = known?.roomId === roomId ? known.revision + 1 : await bisect(store, stream, (event) => event.position <= position)
  return store.readStream(stream, { from, limit })
}

/** Events after a place that pass the filter, as stored, in recorded order. */
export async function* eventsAfter(store: EventStore, place: After, filter: FeedFilter): AsyncGenerator<RecordedEvent> {
  const isWanted = wants(filter)
  for await (const event of await readAfter(store, place, filter)) if (isWanted(event)) yield event
}
