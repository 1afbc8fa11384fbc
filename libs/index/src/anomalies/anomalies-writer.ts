import type { DatabaseSync } from 'node:sqlite'
import { packId, packJson, packTime, unpackColumn } from '#index/projectors'
import { findNewCachedAnomalies, findRecentAnomalies, defaultLateCallbackMs, type Anomaly } from '#room'
import type { RoomChange, TableWriter } from '../common/room-change.js'

const options = { lateMs: defaultLateCallbackMs }

/** Maintains the `anomalies` table. */
export const createAnomaliesWriter = (db: DatabaseSync): TableWriter => {
  const selectByRoom = db.prepare('SELECT event_id, kind, view FROM anomalies WHERE room_id = ?')
  const deleteAnomaly = db.prepare('DELETE FROM anomalies WHERE room_id = ? AND event_id = ? AND kind = ?')
  const insertAnomaly = db.prepare(
    `INSERT INTO anomalies (room_id, event_id, kind, known_at, occurred_at, is_reviewed, is_routine, outsider, view)
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  const write = (anomaly: Anomaly, view: Uint8Array = packJson(anomaly)): void => {
    const { roomId, eventIds, kind, knownAt, occurredAt, reviews } = anomaly
    const eventId = packId(eventIds.at(-1)!)
    // `INSERT OR REPLACE` would not fire the delete trigger that maintains `anomaly_counts`.
    deleteAnomaly.run(roomId, eventId, kind)
    insertAnomaly.run(
      roomId,
      eventId,
      kind,
      packTime(knownAt),
      packTime(occurredAt),
      Number(reviews !== undefined),
      Number('routine' in anomaly),
      anomaly.kind === 'outside-action' ? anomaly.actor.id : '',
      view,
    )
  }
  const findExistingRows = ({ roomId, state, previous }: RoomChange): readonly Row[] => {
    if (!previous) {
      return []
    }
    // If the room's older events were compacted into a snapshot, their anomalies cannot change. Compare only the remaining anomalies.
    if (state.snapshot) {
      return findRecentAnomalies(roomId, previous, options).map(toRow)
    }
    return selectByRoom.all(roomId).map(({ event_id, kind, view }) => ({ eventId: unpackColumn(event_id), kind, view }) as Row)
  }
  return (change) => {
    const { roomId, state, previous } = change
    const added = previous && findNewCachedAnomalies(roomId, previous, state, options)
    if (added) {
      return added.forEach((anomaly) => write(anomaly))
    }
    const staleRows = new Map(findExistingRows(change).map((row) => [keyOf(row), row]))
    for (const anomaly of findRecentAnomalies(roomId, state, options)) {
      const row = toRow(anomaly)
      const existing = staleRows.get(keyOf(row))
      if (!existing || Buffer.compare(existing.view, row.view) !== 0) {
        write(anomaly, row.view)
      }
      staleRows.delete(keyOf(row))
    }
    for (const { eventId, kind } of staleRows.values()) {
      deleteAnomaly.run(roomId, packId(eventId), kind)
    }
  }
}

type Row = { readonly eventId: string; readonly kind: string; readonly view: Uint8Array }
const toRow = (anomaly: Anomaly): Row => ({ eventId: anomaly.eventIds.at(-1)!, kind: anomaly.kind, view: packJson(anomaly) })
const keyOf = ({ eventId, kind }: Row): string => `${eventId} ${kind}`
