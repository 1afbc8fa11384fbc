import { roomEventTypes } from '#room'
import type { Schemas } from './client.js'

type FeedEvent = Schemas['CloudEvent']

export interface StreamListener {
  /** A query string with the optional parameters `types` and `roomId`. */
  readonly filter: string
  readonly onEvent: (event: FeedEvent) => void
  /** Called each time the stream connects, so that the listener can catch up on events that it missed while disconnected. */
  readonly onOpen: () => void
}

/** Returns whether an event matches the filter, using the same rules as the service. */
export const matchesFilter = (filter: string, { type, subject }: FeedEvent): boolean => {
  const params = new URLSearchParams(filter)
  const [types, roomId] = [params.get('types'), params.get('roomId')]
  return (!types || types.split(',').includes(type.replace('room-ledger.', ''))) && (!roomId || subject === roomId)
}

/**
 * The delay before the console reconnects to the event stream. `EventSource` stops retrying on its own after an HTTP error, such as
 * the error that a proxy returns while the service is down.
 */
const reconnectDelayMs = 5_000

/** Creates one event feed connection that listeners share. The connection stays open while it has listeners, and reconnects if it drops. */
export const createEventStream = () => {
  const listeners = new Set<StreamListener>()
  let source: EventSource | undefined
  let timer: ReturnType<typeof setTimeout> | undefined
  const open = (url: string, cursor: string): void => {
    let lastCursor = cursor
    const connection = new EventSource(`${url}after=${encodeURIComponent(cursor)}`)
    source = connection
    connection.addEventListener('open', () => listeners.forEach(({ onOpen }) => onOpen()))
    connection.addEventListener('error', () => {
      if (connection.readyState === EventSource.CLOSED) {
        timer = setTimeout(() => open(url, lastCursor), reconnectDelayMs)
      }
    })
    const dispatch = ({ data, lastEventId }: MessageEvent<string>): void => {
      lastCursor = lastEventId
      const event = JSON.parse(data) as FeedEvent
      for (const { filter, onEvent } of listeners) {
        if (matchesFilter(filter, event)) {
          onEvent(event)
        }
      }
    }
    for (const type of roomEventTypes) {
      connection.addEventListener(`room-ledger.${type}`, dispatch)
    }
  }
  /** Subscribes a listener and returns an unsubscribe function. `url` must end in `?` or `&`, because a parameter is appended. */
  return (url: string, listener: StreamListener): (() => void) => {
    if (listeners.size === 0) {
      open(url, 'now')
    } else if (source?.readyState === EventSource.OPEN) {
      listener.onOpen()
    }
    listeners.add(listener)
    return () => {
      listeners.delete(listener)
      if (listeners.size > 0) {
        return
      }
      clearTimeout(timer)
      source?.close()
    }
  }
}
