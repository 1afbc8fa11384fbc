import type { DatabaseSync } from 'node:sqlite'
import { findNewAnomalies, findRoomAnomalies, defaultLateCallbackMs, type Anomaly } from '#room'
import type { TableWriter } from './room-change.js'

const options = { lateMs: defaultLateCallbackMs }

/** Writes what an auditor should look at. */
export const createAnomaliesWriter = (db: DatabaseSync): TableWriter => {
  const find = db.prepare('SELECT event_id AS eventId, kind, view FROM anomalies WHERE room_id = ?')
  const drop = db.prepare('DELETE FROM anomalies WHERE room_id = ? AND event_id = ? AND kind = ?')
  const put = db.prepare('INSERT INTO anomalies VALUES (?, ?, ?, ?, ?, ?, ?)')
  const write = (anomaly: Anomaly, view = JSON.stringify(anomaly)): void => {
    const { roomId, eventIds, kind, knownAt, occurredAt, reviews } = anomaly
    const eventId = eventIds.at(-1)!
    // Not replaced: that would not be counted.
    drop.run(roomId, eventId, kind)
    put.run(roomId, eventId, kind, knownAt, occurredAt, Number(reviews !== undefined), view)
  }
  return ({ roomId, state, previous }) => {
    const added = previous && findNewAnomalies(roomId, previous, state, options)
    if (added) {
      return added.forEach((anomaly) => write(anomaly))
    }
    // Of a long room, only what is held can have changed.
    const rows = !previous
      ? []
      : state.snapshot
        ? findRoomAnomalies(roomId, previous, options).map(toRow)
        : (find.all(roomId) as unknown as Row[])
    const written = new Map(rows.map((row) => [keyOf(row), row]))
    for (const anomaly of findRoomAnomalies(roomId, state, options)) {
      const row = toRow(anomaly)
      if (written.get(keyOf(row))?.view !== row.view) {
        write(anomaly, row.view)
      }
      written.delete(keyOf(row))
    }
    for (const { eventId, kind } of written.values()) {
      drop.run(roomId, eventId, kind)
    }
  }
}

type Row = Readonly<Record<'eventId' | 'kind' | 'view', string>>
const toRow = (anomaly: Anomaly): Row => ({ eventId: anomaly.eventIds.at(-1)!, kind: anomaly.kind, view: JSON.stringify(anomaly) })
const keyOf = ({ eventId, kind }: Row): string => `${eventId} ${kind}`
