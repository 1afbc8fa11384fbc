import type { Feed, FeedFilter, FeedLocation } from '#feed'
import { parseRoomStreamName, toRoomStreamName } from '#room'
import type { DeliveryItem, DeliverySource } from './delivery-source.js'

/** An event as the feed shows it, with its id, so that it need not be parsed again. */
export interface SerializedFeedEvent {
  readonly id: string
  /** A CloudEvent as JSON. */
  readonly text: string
}

/**
 * The events of the feed that match a filter. Each room is a lane, named by its stream, because a room id may be `constructor`.
 * @throws Error when the place of the consumer is not in this ledger: it must be moved
 */
export const createFeedSource = (feed: Feed, filter: FeedFilter): DeliverySource<SerializedFeedEvent> => {
  /** To find a place, the store must be read. Usually it is the place that was reached last. */
  let last: FeedLocation | undefined
  const locate = async (cursor: string): Promise<FeedLocation> => {
    if (last?.cursor === cursor) {
      return last
    }
    const found = await feed.locate(cursor)
    if (!found.ok) {
      throw new Error(`the cursor ${cursor} is ${found.problem}`)
    }
    return found.place
  }
  return {
    read: async ({ after, lane, ...how }) => {
      const from = await locate(after)
      const { events, place } = await feed.readPage({
        from,
        filter: { ...filter, roomId: lane === undefined ? filter.roomId : parseRoomStreamName(lane) },
        ...how,
      })
      if (lane === undefined) {
        last = place
      }
      return { items: events.map(toItem), cursor: place.cursor }
    },
  }
}

const toItem = (text: string): DeliveryItem<SerializedFeedEvent> => {
  const { id, subject, revision, cursor } = JSON.parse(text) as { id: string; subject: string; revision: number; cursor: string }
  return { lane: toRoomStreamName(subject), revision, cursor, payload: { id, text } }
}
