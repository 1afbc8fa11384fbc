import { roomEventTypes } from '#room'
import type { Schemas } from './client.js'

type Event = Schemas['CloudEvent']

export interface Listener {
  /** `types` and `roomId`, as in an address. */
  readonly filter: string
  readonly onEvent: (event: Event) => void
  /** Called whenever it begins to listen: something may have happened before. */
  readonly onOpen: () => void
}

/** @returns whether an event passes the filter, as the service would decide it */
export const passes = (filter: string, { type, subject }: Event): boolean => {
  const asked = new URLSearchParams(filter)
  const [types, roomId] = [asked.get('types'), asked.get('roomId')]
  return (!types || types.split(',').includes(type.replace('room-ledger.', ''))) && (!roomId || subject === roomId)
}

/** Milliseconds after which it asks again where the browser has given up: it does so when a proxy answers for a service that is away. */
const pause = 5_000

/** One stream of the feed for any number of listeners. It is open as long as somebody listens, and goes on where it was interrupted. */
export const createStream = () => {
  const listeners = new Set<Listener>()
  let source: EventSource | undefined
  let timer: ReturnType<typeof setTimeout> | undefined
  const open = (address: string, cursor: string): void => {
    let last = cursor
    const opened = new EventSource(`${address}after=${encodeURIComponent(cursor)}`)
    source = opened
    opened.addEventListener('open', () => listeners.forEach(({ onOpen }) => onOpen()))
    opened.addEventListener('error', () => {
      if (opened.readyState === EventSource.CLOSED) {
        timer = setTimeout(() => open(address, last), pause)
      }
    })
    const tell = ({ data, lastEventId }: MessageEvent<string>): void => {
      last = lastEventId
      const event = JSON.parse(data) as Event
      for (const { filter, onEvent } of listeners) {
        if (passes(filter, event)) {
          onEvent(event)
        }
      }
    }
    for (const type of roomEventTypes) {
      opened.addEventListener(`room-ledger.${type}`, tell)
    }
  }
  /** @param address of the stream, to which a parameter can be added. @returns what ends the listening */
  return (address: string, listener: Listener): (() => void) => {
    if (listeners.size === 0) {
      open(address, 'now')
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
