import type { DatabaseSync } from 'node:sqlite'
import { packId, packJson, packTime } from '#index/projectors'
import { getOnAirRetryKey, getTimeRangeOfLife, parseOnAirStreamName, type RoomLifeBounds, type OnAirEvent } from '#room'
import type { RecordedEvent } from '#store'
import type { IndexedOnAirEvent } from './on-air-history.js'
import { parseViewColumn } from '../common/paging.js'

/** Sorts after every RFC 3339 timestamp. */
export const endOfTime = '~'

/** Keeps only the fields that the on-air rules use. The stored callback body is large and not needed. */
const toOnAirEvent = ({ id, type, data, metadata }: RecordedEvent): IndexedOnAirEvent => {
  const { occurredAt, occurredAfter, recordedAt, source, timeSource, claimedAt, mayLackPresence } = metadata
  const receiptDetails = timeSource === 'received' ? { timeSource, claimedAt } : {}
  return {
    id,
    type,
    data,
    metadata: { occurredAt, occurredAfter, recordedAt, source, mayLackPresence, ...receiptDetails },
  } as unknown as IndexedOnAirEvent
}

/**
 * Stores a copy of the on-air events, ordered by room and time. They are needed to recompute on-air periods when a late event changes the
 * start or end of a broadcast. Create only one instance per database, because an instance does not notice rows that another instance
 * inserts.
 */
export const createOnAirEventTable = (db: DatabaseSync) => {
  const insertEvent = db.prepare(
    'INSERT OR IGNORE INTO on_air_events (room_id, occurred_at, event_id, view, retry_key) VALUES (?, ?, ?, ?, ?)',
  )
  const saveHead = db.prepare('INSERT OR REPLACE INTO on_air_streams (room_id, revision, position) VALUES (?, ?, ?)')
  const deleteHead = db.prepare('DELETE FROM on_air_streams WHERE room_id = ?')
  const selectEvents = db.prepare(
    'SELECT view FROM on_air_events WHERE room_id = ? AND occurred_at >= ? AND occurred_at < ? ORDER BY occurred_at',
  )
  const selectAnyEvent = db.prepare('SELECT 1 FROM on_air_events WHERE room_id = ? LIMIT 1')
  const deleteEvents = db.prepare('DELETE FROM on_air_events WHERE room_id = ?')
  const insertSeatHolder = db.prepare(`INSERT OR IGNORE INTO participants (id, room_id, account, role) VALUES (NULL, ?, ?, 'seat')`)
  const deleteSeatHolders = db.prepare(`DELETE FROM participants WHERE room_id = ? AND role = 'seat'`)
  // Most ledgers never record on-air events. For those ledgers, this flag avoids one query per broadcast. It is never reset, because the
  // transaction that removes the last event may be rolled back.
  let mayHaveEvents = db.prepare('SELECT 1 FROM on_air_events LIMIT 1').get() !== undefined
  return {
    hasEvents: (roomId: string): boolean => mayHaveEvents && selectAnyEvent.get(roomId) !== undefined,
    insert: (recorded: RecordedEvent): OnAirEvent => {
      const event = toOnAirEvent(recorded)
      const roomId = parseOnAirStreamName(recorded.stream)
      mayHaveEvents = true
      // The retry key of any other event is its time, which the primary key covers.
      const retryKey = event.metadata.timeSource === 'received' ? getOnAirRetryKey(event, event.metadata) : null
      insertEvent.run(roomId, packTime(event.metadata.occurredAt), packId(event.id), packJson(event), retryKey)
      for (const { account } of event.type === 'SeatsChanged' ? event.data.seats : []) {
        if (account !== null) {
          insertSeatHolder.run(roomId, account)
        }
      }
      return event
    },
    /** Records the last event of the stream that was inserted. */
    saveHead: (roomId: string, { revision, position }: RecordedEvent): void => void saveHead.run(roomId, revision, String(position)),
    /** Returns a broadcast's events in the order of their times. With `since`, it omits those before that time. */
    readLife: (roomId: string, life: RoomLifeBounds, since?: string): readonly OnAirEvent[] => {
      const { from = '', to = endOfTime } = getTimeRangeOfLife(life)
      return selectEvents.all(roomId, packTime(since ?? from), packTime(to)).map(parseViewColumn<OnAirEvent>)
    },
    remove: (roomId: string): void => {
      deleteEvents.run(roomId)
      deleteHead.run(roomId)
      deleteSeatHolders.run(roomId)
    },
  }
}
export type OnAirEventTable = ReturnType<typeof createOnAirEventTable>
