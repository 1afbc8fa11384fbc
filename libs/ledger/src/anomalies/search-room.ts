import { yieldIfBusy } from '#async'
import type { AnomalyFilter } from '#index'
import type { EventStore } from '#store'
import { findRoomAnomaliesInSteps, foldRoom, toRoomStreamName, toRoomEvent, type RoomEvent, type RoomState } from '#room'

/** How many events to read before checking whether it is time to yield to the event loop. */
const eventsPerYield = 100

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
  const steps = findRoomAnomaliesInSteps(roomId, room, { lateMs })
  let step: ReturnType<typeof steps.next>
  do {
    await yieldIfBusy()
    step = steps.next()
  } while (!step.done)
  const allAnomalies = step.value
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
export const loadRoomWithoutBodies = async (store: EventStore, roomId: string): Promise<RoomState> => {
  const events: RoomEvent[] = []
  for await (const stored of store.readStream(toRoomStreamName(roomId))) {
    events.push(removeCallbackBody(toRoomEvent(stored)))
    if (events.length % eventsPerYield === 0) {
      await yieldIfBusy()
    }
  }
  await yieldIfBusy()
  return foldRoom(events)
}

const removeCallbackBody = (event: RoomEvent): RoomEvent => {
  const { callback, ...metadata } = event.metadata
  if (!callback) {
    return event
  }
  const { request: _, ...callbackFields } = callback
  return { ...event, metadata: { ...metadata, callback: { ...callbackFields, body: '' } } }
}
