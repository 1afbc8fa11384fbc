import type { DatabaseSync } from 'node:sqlite'
import { findNewAnomalies, findRoomAnomalies, defaultLateCallbackMs, type Anomaly } from '#room'
import type { RoomChange, TableWriter } from './room-change.js'

const options = { lateMs: defaultLateCallbackMs }

/** Maintains the `anomalies` table. */
export const createAnomaliesWriter = (db: DatabaseSync): TableWriter => {
  const selectByRoom = db.prepare('SELECT event_id AS eventId, kind, view FROM anomalies WHERE room_id = ?')
  const deleteAnomaly = db.prepare('DELETE FROM anomalies WHERE room_id = ? AND event_id = ? AND kind = ?')
  const insertAnomaly = db.prepare('INSERT INTO anomalies VALUES (?, ?, ?, ?, ?, ?, ?, ?)')
  const write = (anomaly: Anomaly, view = JSON.stringify(anomaly)): void => {
    const { roomId, eventIds, kind, knownAt, occurredAt, reviews } = anomaly
    const eventId = eventIds.at(-1)!
    // `INSERT OR REPLACE` would not fire the delete trigger that maintains `anomaly_counts`.
    deleteAnomaly.run(roomId, eventId, kind)
    insertAnomaly.run(roomId, eventId, kind, knownAt, occurredAt, Number(reviews !== undefined), Number('routine' in anomaly), view)
  }
  const findExistingRows = ({ roomId, state, previous }: RoomChange): readonly Row[] => {
    if (!previous) {
      return []
    }
    // If the room's older events were compacted into a snapshot, their anomalies cannot change. Compare only the remaining anomalies.
    if (state.snapshot) {
      return findRoomAnomalies(roomId, previous, options).map(toRow)
    }
    return selectByRoom.all(roomId) as unknown as Row[]
  }
  return (change) => {
    const { roomId, state, previous } = change
    const added = previous && findNewAnomalies(roomId, previous, state, options)
    if (added) {
      return added.forEach((anomaly) => write(anomaly))
    }
    const staleRows = new Map(findExistingRows(change).map((row) => [keyOf(row), row]))
    for (const anomaly of findRoomAnomalies(roomId, state, options)) {
      const row = toRow(anomaly)
      if (staleRows.get(keyOf(row))?.view !== row.view) {
        write(anomaly, row.view)
      }
      staleRows.delete(keyOf(row))
    }
    for (const { eventId, kind } of staleRows.values()) {
      deleteAnomaly.run(roomId, eventId, kind)
    }
  }
}

type Row = Readonly<Record<'eventId' | 'kind' | 'view', string>>
const toRow = (anomaly: Anomaly): Row => ({ eventId: anomaly.eventIds.at(-1)!, kind: anomaly.kind, view: JSON.stringify(anomaly) })
const keyOf = ({ eventId, kind }: Row): string => `${eventId} ${kind}`
