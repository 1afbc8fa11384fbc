import type { DatabaseSync } from 'node:sqlite'
import { isOnAirEventType, onAirStreamPrefix, parseOnAirStreamName } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { inTransaction } from '#store/sqlite-file'
import { createBroadcastsWriter } from './broadcasts-writer.js'
import { createOnAirEventTable } from './on-air-events.js'

const isOnAirStream = (stream: string): boolean => stream.startsWith(onAirStreamPrefix)

const isOnAirEvent = ({ stream, type, foreign }: RecordedEvent): boolean =>
  foreign === undefined && isOnAirStream(stream) && isOnAirEventType(type)

/** Copies on-air events into the index, and updates the broadcasts that they belong to. Other kinds of events are ignored. */
export const createOnAirWriter = (db: DatabaseSync, store: Pick<EventLog, 'readStream'>) => {
  const eventTable = createOnAirEventTable(db)
  const broadcasts = createBroadcastsWriter(db)

  const write = (events: readonly RecordedEvent[]): void => {
    const eventsByRoom = Map.groupBy(events.filter(isOnAirEvent), ({ stream }) => parseOnAirStreamName(stream))
    if (eventsByRoom.size === 0) {
      return
    }
    inTransaction(db, () => {
      for (const [roomId, roomEvents] of eventsByRoom) {
        let earliest = Infinity
        for (const event of roomEvents) {
          earliest = Math.min(earliest, Date.parse(eventTable.insert(event).metadata.occurredAt))
        }
        broadcasts.updateOnAir(roomId, earliest)
      }
    })
  }

  const remove = (streams: readonly string[]): void => {
    inTransaction(db, () => {
      for (const roomId of streams.filter(isOnAirStream).map(parseOnAirStreamName)) {
        eventTable.remove(roomId)
        broadcasts.updateOnAir(roomId, 0)
      }
    })
  }

  return {
    write,
    remove,
    /** Reloads the index's copy of these streams after their events were rewritten. Events after the log position `end` are skipped. */
    reload: async (streams: readonly string[], end: bigint): Promise<void> => {
      remove(streams)
      for (const stream of streams.filter(isOnAirStream)) {
        const events = await Array.fromAsync(store.readStream(stream))
        write(events.filter(({ position }) => position <= end))
      }
    },
  }
}
