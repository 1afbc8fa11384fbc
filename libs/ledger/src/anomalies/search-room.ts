import type { AnomalyFilter } from '#index'
import type { EventStore } from '#store'
import { findRoomAnomalies, foldRoom, toRoomStreamName, toRoomEvent, type RoomState } from '#room'

export interface AnomalySearch extends Omit<AnomalyFilter, 'roomId'> {
  /** Milliseconds that a callback may take from the happening to the receipt. */
  readonly lateMs: number
}

/** @returns `anomalies`: those that match, newest first; `events`: how many were looked at; `isKnown`: by a fact, or by an anomaly alone */
export const searchRoomAnomalies = async (store: EventStore, roomId: string, { kinds, reviewed, since = '', lateMs }: AnomalySearch) => {
  const room = await loadRoomWithoutBodies(store, roomId)
  const all = findRoomAnomalies(roomId, room, { lateMs })
  const anomalies = all.filter(
    ({ kind, reviews, knownAt }) =>
      (!kinds || kinds.includes(kind)) && (reviewed === undefined || reviewed === (reviews !== undefined)) && knownAt >= since,
  )
  return { anomalies, events: room.facts.length + room.calls.length, isKnown: room.facts.length + all.length > 0 }
}

/** The callback's request and body are most of the memory, and nothing is found in them. */
export const loadRoomWithoutBodies = async (store: EventStore, roomId: string): Promise<RoomState> =>
  foldRoom(
    await Array.fromAsync(store.readStream(toRoomStreamName(roomId)), (stored) => {
      const event = toRoomEvent(stored)
      const { callback, ...metadata } = event.metadata
      if (!callback) {
        return event
      }
      const { request: _, ...kept } = callback
      return { ...event, metadata: { ...metadata, callback: { ...kept, body: '' } } }
    }),
  )
