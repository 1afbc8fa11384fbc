import type { CloudEvent, Feed, FeedFilter, FeedLocation } from '#feed'
import { isOnAirEventType, parseRoomStreamName, toRoomStreamName } from '#room'
import { maxBytesPerPage, type DeliveryItem, type DeliverySource } from '../engine/delivery-source.js'

/** A serialized feed event. The ID is a separate field so that the JSON does not have to be parsed again. */
export interface SerializedFeedEvent {
  readonly id: string
  /** The CloudEvent as JSON. */
  readonly text: string
}

/**
 * Creates a delivery source for the feed events that match a filter. Each room has its own ordered queue (lane). Lanes are stored in a
 * plain object, so they are keyed by stream name: a room ID such as `constructor` would be an unsafe key.
 *
 * Reading throws if the consumer's cursor is not in this ledger. The consumer must then be moved to a valid cursor.
 */
export const createFeedSource = (feed: Feed, filter: FeedFilter): DeliverySource<SerializedFeedEvent> => {
  /** Where the previous read ended. Caching it saves a store lookup, because most reads continue from there. */
  let lastRead: FeedLocation | undefined
  const locate = async (cursor: string): Promise<FeedLocation> => {
    if (lastRead?.cursor === cursor) {
      return lastRead
    }
    const result = await feed.locate(cursor)
    if (!result.ok) {
      throw new Error(`Cannot resolve cursor ${cursor} (${result.problem})`)
    }
    return result.place
  }
  return {
    read: async ({ after, lane, ...pageOptions }) => {
      const from = await locate(after)
      const { events, place } = await feed.readPage({
        from,
        filter: { ...filter, roomId: lane === undefined ? filter.roomId : parseRoomStreamName(lane) },
        maxChars: maxBytesPerPage,
        ...pageOptions,
      })
      if (lane === undefined) {
        lastRead = place
      }
      return { items: events.map(toItem), cursor: place.cursor }
    },
  }
}

const toItem = (text: string): DeliveryItem<SerializedFeedEvent> => {
  const { id, type, subject, revision, cursor } = JSON.parse(text) as CloudEvent
  const isOnAir = isOnAirEventType(type.slice(type.indexOf('.') + 1))
  return { lane: toRoomStreamName(subject), revision, isOnAir, cursor, payload: { id, text }, size: text.length }
}
