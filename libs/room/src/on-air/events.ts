/**
 * The seat and presence events that determine who is on air. They are stored in a separate stream, so they never change a room's revision
 * or history.
 */
import type { RoomEventMetadata } from '../events/events.js'
import { compareStrings } from '../time/timeline.js'

export interface Seat {
  /**
   * The seat's number, starting at 0.
   * @asType integer
   */
  readonly index: number
  /** The account that occupies the seat, or `null` if the seat is free. */
  readonly account: string | null
}

export type OnAirReport =
  | {
      /** Accounts took or left seats. A seat that the event does not list is unchanged. */
      readonly type: 'SeatsChanged'
      readonly data: { readonly roomId: string; readonly seats: readonly Seat[] }
    }
  | {
      /** One or more accounts went online or offline. Only accounts that have owned the room or occupied one of its seats are tracked. */
      readonly type: 'PresenceChanged'
      readonly data: {
        readonly roomId: string
        readonly accounts: readonly string[]
        readonly online: boolean
        /** The vendor's `EventCause`, such as `Leave` or `HeartbeatInterrupt`, or `null` if the vendor sent none. */
        readonly cause: string | null
      }
    }

/** An event from a room's on-air stream, with the metadata that is needed to compute on-air periods. */
export type OnAirEvent = OnAirReport & {
  readonly id: string
  readonly metadata: Pick<RoomEventMetadata, 'occurredAt' | 'occurredAfter' | 'recordedAt' | 'source' | 'mayLackPresence'>
}

export const onAirEventTypes = ['SeatsChanged', 'PresenceChanged'] as const satisfies readonly OnAirReport['type'][]

export const isOnAirEventType = (type: string): boolean => onAirEventTypes.some((name) => name === type)

export const onAirStreamPrefix = 'onAir-'

export const toOnAirStreamName = (roomId: string): string => `${onAirStreamPrefix}${roomId}`

/** Extracts the room ID from the name of an on-air stream. */
export const parseOnAirStreamName = (stream: string): string => stream.slice(onAirStreamPrefix.length)

export const isLostHeartbeat = (event: OnAirReport): boolean =>
  event.type === 'PresenceChanged' && !event.data.online && event.data.cause === 'HeartbeatInterrupt'

/**
 * Returns the sort rank of an event among events with the same timestamp. Presence events come before seat events. For example, the vendor
 * may report a lost heartbeat and free the seat at the same time. The account really went off air earlier, when it lost its connection, so
 * the presence event must end the period.
 */
const rankWithinMillisecond = (event: OnAirEvent): number => {
  if (event.type === 'SeatsChanged') {
    return event.metadata.source === 'reconciliation' ? 4 : 3
  }
  if (event.data.online) {
    return 0
  }
  return isLostHeartbeat(event) ? 1 : 2
}

/**
 * Sorts the events by the time at which they occurred, whatever the order of arrival. Of several with one ID, it keeps the earliest, so that
 * an event with today's date cannot remove an older one.
 */
export const sortOnAirEvents = (events: readonly OnAirEvent[]): readonly OnAirEvent[] => {
  const unseenIds = new Set(events.map(({ id }) => id))
  return events
    .toSorted(
      (a, b) =>
        compareStrings(a.metadata.occurredAt, b.metadata.occurredAt) ||
        rankWithinMillisecond(a) - rankWithinMillisecond(b) ||
        compareStrings(a.id, b.id),
    )
    .filter(({ id }) => unseenIds.delete(id))
}
