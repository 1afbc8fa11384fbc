import type { AnomalyFilter } from '#index'
import type { EventStore } from '#store'
import { findRoomAnomalies, foldRoom, toRoomStreamName, toRoomEvent, type RoomState } from '#room'

export interface AnomalySearch extends Omit<AnomalyFilter, 'roomId'> {
  /** A callback is late if it arrives more than this many milliseconds after the event occurred. */
  readonly lateMs: number
}

/**
 * Reads a room's stream and returns the anomalies that match the search criteria.
 * @returns the `anomalies` (newest first), the number of `events` that were read, and `isKnown`, which is true if the room has any room
 *   event or anomaly
 */
export const searchRoomAnomalies = async (store: EventStore, roomId: string, search: AnomalySearch) => {
  const { kinds, reviewed, routine, since = '', lateMs } = search
  const room = await loadRoomWithoutBodies(store, roomId)
  const allAnomalies = findRoomAnomalies(roomId, room, { lateMs })
  const anomalies = allAnomalies.filter(
    (anomaly) =>
      (!kinds || kinds.includes(anomaly.kind)) &&
      (reviewed === undefined || reviewed === (anomaly.reviews !== undefined)) &&
      (routine === undefined || routine === 'routine' in anomaly) &&
      anomaly.knownAt >= since,
  )
  return { anomalies, events: room.facts.length + room.calls.length, isKnown: room.facts.length + allAnomalies.length > 0 }
}

/**
 * Loads a room without the raw HTTP requests and bodies of its callbacks. They use the most memory, and anomaly detection does not need
 * them.
 */
export const loadRoomWithoutBodies = async (store: EventStore, roomId: string): Promise<RoomState> =>
  foldRoom(
    await Array.fromAsync(store.readStream(toRoomStreamName(roomId)), (stored) => {
      const event = toRoomEvent(stored)
      const { callback, ...metadata } = event.metadata
      if (!callback) {
        return event
      }
      const { request: _, ...callbackFields } = callback
      return { ...event, metadata: { ...metadata, callback: { ...callbackFields, body: '' } } }
    }),
  )
