import type { DatabaseSync } from 'node:sqlite'
import { computeRoomFlags, isOperationOpen, needsReconciliation, maxTimestamp, findUnreportedChanges, toRoomView } from '#room'
import { createAnomaliesWriter } from './anomalies-writer.js'
import { createBroadcastsWriter } from './broadcasts-writer.js'
import { normalizeForSearch } from './filters.js'
import { createOwnersWriter } from './owners-writer.js'
import type { RoomChange, TableWriter } from './room-change.js'
import { createSplitPointWriter } from './split-points.js'
import { perRoomTables } from './schema.js'

/** Writes the rows of rooms; to be called in a transaction. */
export const createRowWriter = (db: DatabaseSync) => {
  const broadcasts = createBroadcastsWriter(db)
  const writers = [
    createRoomsWriter,
    createOperationsWriter,
    createOwnersWriter,
    createLooksWriter,
    createAnomaliesWriter,
    createSplitPointWriter,
  ]
    .map((create) => create(db))
    .concat(broadcasts.write)
  const heard = db.prepare('INSERT INTO callbacks_heard VALUES (1, ?) ON CONFLICT DO UPDATE SET at = max(at, excluded.at)')
  const drops = perRoomTables
    .map((table) => db.prepare(`DELETE FROM ${table} WHERE room_id = ?`))
    .concat(db.prepare(`DELETE FROM rooms WHERE status IN ('active', 'destroyed') AND room_id = ?`))
  return {
    write: (changes: readonly RoomChange[]): void => {
      // Table by table: code and pages stay in the processor's cache, which saves a tenth of the time.
      for (const write of writers) {
        for (const change of changes) {
          write(change)
        }
      }
      const heardAt = changes.map(lastCallbackAt).reduce(maxTimestamp, '')
      if (heardAt !== '') {
        heard.run(heardAt)
      }
    },
    remove: (roomId: string): void => {
      for (const drop of drops) {
        drop.run(roomId)
      }
      broadcasts.remove(roomId)
    },
  }
}

const lastCallbackAt = ({ state }: RoomChange): string =>
  state.facts.reduce(
    (last, { metadata, backfilled }) => (metadata.source === 'callback' && !backfilled ? maxTimestamp(last, metadata.recordedAt) : last),
    '',
  )

const createRoomsWriter = (db: DatabaseSync): TableWriter => {
  const dropRoom = db.prepare('DELETE FROM rooms WHERE status = ? AND room_id = ?')
  const putRoom = db.prepare('INSERT OR REPLACE INTO rooms VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)')
  const putView = db.prepare(
    'INSERT INTO room_views VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET recorded_at = excluded.recorded_at, view = excluded.view',
  )
  return ({ roomId, state, previous, recordedAt }) => {
    const room = toRoomView(roomId, state)
    if (!room) {
      return
    }
    putView.run(roomId, recordedAt, JSON.stringify({ ...room, flags: computeRoomFlags(state) }))
    if (previous?.life === state.life) {
      return
    }
    // The status is part of the key.
    if (previous?.life?.status !== room.status) {
      dropRoom.run(room.status === 'active' ? 'destroyed' : 'active', roomId)
    }
    const { roomName = '', category = [], activityStatus = null, isPublicVisible } = room.info
    putRoom.run(
      roomId,
      room.status,
      // A room whose beginning was not seen is older than what the ledger knows: it stands before all others.
      room.createdAt ?? '',
      room.updatedAt,
      room.owner,
      activityStatus,
      isPublicVisible === undefined ? null : Number(isPublicVisible),
      category.map((tag) => `,${tag},`).join(''),
      normalizeForSearch(roomId),
      normalizeForSearch(roomName),
    )
  }
}

const createOperationsWriter = (db: DatabaseSync): TableWriter => {
  const put = db.prepare('INSERT OR REPLACE INTO operations VALUES (?, ?, ?, ?, ?, ?, ?)')
  return ({ state, previous }) => {
    for (const [index, operation] of state.operations.entries()) {
      if (previous?.operations[index] === operation) {
        continue
      }
      const { operationId, roomId, status, requestedBy, requestedAt } = operation
      put.run(operationId, roomId, status, Number(isOperationOpen(operation)), requestedBy.id, requestedAt, JSON.stringify(operation))
    }
  }
}

/** Writes which rooms need a look at the vendor, and which changes only a look has found. */
const createLooksWriter = (db: DatabaseSync): TableWriter => {
  const putToAskAbout = db.prepare('INSERT OR IGNORE INTO rooms_to_ask_about VALUES (?)')
  const dropToAskAbout = db.prepare('DELETE FROM rooms_to_ask_about WHERE room_id = ?')
  const put = db.prepare('INSERT INTO unreported_changes VALUES (?, ?, ?, ?)')
  const drop = db.prepare('DELETE FROM unreported_changes WHERE room_id = ? AND event_id = ?')
  return ({ roomId, state, previous }) => {
    if (needsReconciliation(state)) {
      putToAskAbout.run(roomId)
    } else if (previous && needsReconciliation(previous)) {
      dropToAskAbout.run(roomId)
    }
    for (const { eventId } of previous ? findUnreportedChanges(previous) : []) {
      drop.run(roomId, eventId)
    }
    for (const { eventId, recordedAt, isUnexplainedOwner } of findUnreportedChanges(state)) {
      put.run(roomId, eventId, recordedAt, Number(isUnexplainedOwner))
    }
  }
}
