import type { DatabaseSync } from 'node:sqlite'
import { isOnAirEventType, onAirStreamPrefix, parseOnAirStreamName, toRoomEvent } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { inTransaction } from '#store/sqlite-file'
import type { BroadcastsWriter } from '../broadcasts/broadcasts-writer.js'
import { RoomIndexingError } from '../common/room-change.js'
import { isDatabaseFailure } from './row-writer.js'

export const isOnAirStream = (stream: string): boolean => stream.startsWith(onAirStreamPrefix)

const isOnAirEvent = ({ stream, type, foreign }: RecordedEvent): boolean =>
  foreign === undefined && isOnAirStream(stream) && isOnAirEventType(type)

/** Copies on-air events into the index, and updates the broadcasts that they belong to. Other kinds of events are ignored. */
export const createOnAirWriter = (db: DatabaseSync, store: Pick<EventLog, 'readStream'>, broadcasts: BroadcastsWriter) => {
  const eventTable = broadcasts.onAirEvents

  /** Returns the errors instead of throwing them, so that an event that cannot be indexed does not hold up the others. */
  const insert = (roomId: string, events: readonly RecordedEvent[], isWholeStream = false): readonly RoomIndexingError[] => {
    const errors: RoomIndexingError[] = []
    const attempt = (event: RecordedEvent, step: () => void): void => {
      try {
        step()
      } catch (error) {
        if (isDatabaseFailure(error)) {
          throw error
        }
        errors.push(new RoomIndexingError(event, error))
      }
    }
    let [earliest, latest] = isWholeStream ? [0, Infinity] : [Infinity, 0]
    let lastInserted: RecordedEvent | undefined
    for (const event of events) {
      attempt(event, () => {
        // This throws if a newer release wrote the event.
        toRoomEvent(event)
        const time = Date.parse(eventTable.insert(event).metadata.occurredAt)
        earliest = Math.min(earliest, time)
        latest = Math.max(latest, time)
        lastInserted = event
      })
    }
    if (lastInserted) {
      eventTable.saveHead(roomId, lastInserted)
    }
    if (earliest < Infinity) {
      attempt(events.at(-1)!, () => broadcasts.updateOnAir(roomId, earliest, latest))
    }
    return errors
  }

  const remove = (streams: readonly string[]): void => {
    inTransaction(db, () => {
      for (const roomId of streams.filter(isOnAirStream).map(parseOnAirStreamName)) {
        eventTable.remove(roomId)
        broadcasts.updateOnAir(roomId)
      }
    })
  }

  return {
    /** @returns an error for each event that could not be indexed */
    write: (events: readonly RecordedEvent[]): readonly RoomIndexingError[] => {
      const eventsByRoom = Map.groupBy(events.filter(isOnAirEvent), ({ stream }) => parseOnAirStreamName(stream))
      let errors: readonly RoomIndexingError[] = []
      if (eventsByRoom.size > 0) {
        inTransaction(db, () => {
          errors = [...eventsByRoom].flatMap(([roomId, roomEvents]) => insert(roomId, roomEvents))
        })
      }
      return errors
    },
    remove,
    /**
     * Replaces the copy of an on-air stream with its current events, up to the log position `end`.
     * @returns false if the stream has no events
     * @throws RoomIndexingError if an event cannot be indexed. The other events are still written.
     */
    reload: async (stream: string, end: bigint): Promise<boolean> => {
      const events: RecordedEvent[] = []
      for await (const event of store.readStream(stream)) {
        if (isOnAirEvent(event) && event.position <= end) {
          // The stored callback is most of an event's size, and the index does not need it.
          const { callback: _callback, ...metadata } = event.metadata
          events.push({ ...event, metadata })
        }
      }
      if (events.length === 0) {
        remove([stream])
        return false
      }
      const roomId = parseOnAirStreamName(stream)
      let errors: readonly RoomIndexingError[] = []
      inTransaction(db, () => {
        eventTable.remove(roomId)
        errors = insert(roomId, events, true)
      })
      if (errors[0]) {
        throw errors[0]
      }
      return true
    },
  }
}
