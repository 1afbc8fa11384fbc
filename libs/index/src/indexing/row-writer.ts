import type { DatabaseSync } from 'node:sqlite'
import { foldText } from '#formats'
import { packTime } from '#index/projectors'
import {
  computeCachedRoomFlags,
  isOperationOpen,
  needsReconciliation,
  maxTimestamp,
  findUnreportedChanges,
  toRoomView,
  type UnreportedChange,
} from '#room'
import { createActivityWriter } from '../activity/activity-writer.js'
import { createAnomaliesWriter } from '../anomalies/anomalies-writer.js'
import type { BroadcastsWriter } from '../broadcasts/broadcasts-writer.js'
import { createOwnersWriter } from '../owners/owners-writer.js'
import { RoomIndexingError, type RoomChange, type TableWriter } from '../common/room-change.js'
import type { VersionedRoomChange } from './room-state-builder.js'
import { perRoomTables } from '../schema/schema.js'

/** Writes and removes all rows of a room. Call its methods inside a transaction. */
export const createRowWriter = (db: DatabaseSync, broadcasts: BroadcastsWriter) => {
  const writers = [
    createRoomsWriter,
    createOperationsWriter,
    createOwnersWriter,
    createActivityWriter,
    createReconciliationWriter,
    createAnomaliesWriter,
  ]
    .map((create) => create(db))
    .concat(broadcasts.write)
  const upsertLastCallback = db.prepare(
    'INSERT INTO callbacks_heard (id, at) VALUES (1, ?) ON CONFLICT DO UPDATE SET at = max(at, excluded.at)',
  )
  const deleteStatements = [
    ...perRoomTables.map((table) => `DELETE FROM ${table} WHERE room_id = ?`),
    `DELETE FROM rooms WHERE status IN ('active', 'destroyed') AND room_id = ?`,
    // Every named owner is a participant, so `named_owners` needs no index by room.
    `DELETE FROM named_owners WHERE (account, room_id) IN (SELECT account, room_id FROM participants WHERE room_id = ?)`,
    `DELETE FROM participants WHERE room_id = ? AND role = 'owner'`,
  ].map((sql) => db.prepare(sql))
  return {
    /** @throws RoomIndexingError if a room's data cannot be stored */
    write: (changes: readonly VersionedRoomChange[]): void => {
      // Writing table by table keeps code and pages in the CPU cache, which saves about 10% of the time.
      for (const write of writers) {
        for (const change of changes) {
          try {
            write(change)
          } catch (error) {
            throw isDatabaseFailure(error) ? error : new RoomIndexingError(change, error)
          }
        }
      }
      const lastCallbackTime = changes.map(findLastCallbackTime).reduce(maxTimestamp, '')
      if (lastCallbackTime !== '') {
        upsertLastCallback.run(lastCallbackTime)
      }
    },
    remove: (roomId: string): void => {
      for (const deleteRows of deleteStatements) {
        deleteRows.run(roomId)
      }
      broadcasts.remove(roomId)
    },
  }
}

/** The SQLite result codes TOOBIG, CONSTRAINT, and MISMATCH. They indicate a problem with the data being written, not with the file. */
const invalidDataCodes = new Set([18, 19, 20])

export const isDatabaseFailure = (error: unknown): boolean => {
  const { code, errcode = 0 } = error as { readonly code?: unknown; readonly errcode?: number }
  return code === 'ERR_INVALID_STATE' || (code === 'ERR_SQLITE_ERROR' && !invalidDataCodes.has(errcode & 0xff))
}

const findLastCallbackTime = ({ state }: RoomChange): string =>
  state.facts.reduce(
    (last, { metadata, backfilled }) => (metadata.source === 'callback' && !backfilled ? maxTimestamp(last, metadata.recordedAt) : last),
    '',
  )

const createRoomsWriter = (db: DatabaseSync): TableWriter => {
  const deleteRoom = db.prepare('DELETE FROM rooms WHERE status = ? AND room_id = ?')
  const detailColumns = 'updated_at, activity_status, is_public_visible, categories, folded_name'
  const upsertRoom = db.prepare(
    `INSERT OR REPLACE INTO rooms (${detailColumns}, status, room_id, owner, created_at, folded_id) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  // Unlike the upsert, this statement writes only the indexes that contain one of its columns.
  const updateDetails = db.prepare(
    `UPDATE rooms SET (${detailColumns}) = (?, ?, ?, ?, ?) WHERE status = ? AND room_id = ? AND +owner IS ? AND +created_at = ?`,
  )
  // Another program's event has an empty `recordedAt`, which would hide the room from every poll with `recordedSince`.
  const upsertView = db.prepare(
    `INSERT INTO room_views (room_id, recorded_at, view)
     VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET recorded_at = max(recorded_at, excluded.recorded_at), view = excluded.view`,
  )
  return ({ roomId, state, previous, recordedAt }) => {
    const room = toRoomView(roomId, state)
    if (!room) {
      return
    }
    upsertView.run(roomId, recordedAt, JSON.stringify({ ...room, flags: computeCachedRoomFlags(state) }))
    if (previous?.life === state.life) {
      return
    }
    // The status is part of the primary key, so an upsert would leave the old row in place when the status changes.
    if (previous?.life?.status !== room.status) {
      deleteRoom.run(room.status === 'active' ? 'destroyed' : 'active', roomId)
    }
    const { roomName, category = [], activityStatus = null, isPublicVisible } = room.info
    const columns = [
      packTime(room.updatedAt),
      activityStatus,
      isPublicVisible === undefined ? null : Number(isPublicVisible),
      category.map((tag) => `,${tag},`).join(''),
      foldText(roomName ?? ''),
      room.status,
      roomId,
      room.owner,
      // If the creation time is unknown, assume that the room predates the ledger, and sort it before all other rooms.
      packTime(room.createdAt ?? ''),
    ]
    if (previous?.life?.owner !== room.owner || updateDetails.run(...columns).changes === 0) {
      upsertRoom.run(...columns, foldText(roomId))
    }
  }
}

const createOperationsWriter = (db: DatabaseSync): TableWriter => {
  const insertRow = db.prepare(
    `INSERT OR REPLACE INTO operations (
       operation_id, room_id, status, is_open, requested_by, requested_at, on_behalf_of, folded_reason, view, requester_name
     )
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  return ({ state, previous }) => {
    for (const [index, operation] of state.operations.entries()) {
      if (previous?.operations[index] === operation) {
        continue
      }
      const { operationId, roomId, status, requestedBy, requestedAt, reason } = operation
      const isOpen = Number(isOperationOpen(operation))
      const { id: credentialId, name = null, onBehalfOf = null } = requestedBy
      const foldedReason = reason && foldText(reason)
      const view = JSON.stringify(operation)
      insertRow.run(operationId, roomId, status, isOpen, credentialId, requestedAt, onBehalfOf, foldedReason, view, name)
    }
  }
}

/** Maintains two tables: the rooms that need a reconciliation check, and the unreported changes that reconciliation has found. */
const createReconciliationWriter = (db: DatabaseSync): TableWriter => {
  const markForReconciliation = db.prepare('INSERT OR IGNORE INTO rooms_to_ask_about (room_id) VALUES (?)')
  const unmarkForReconciliation = db.prepare('DELETE FROM rooms_to_ask_about WHERE room_id = ?')
  const insertRow = db.prepare('INSERT INTO unreported_changes (room_id, event_id, recorded_at, is_unexplained_owner) VALUES (?, ?, ?, ?)')
  const deleteRows = db.prepare('DELETE FROM unreported_changes WHERE room_id = ? AND event_id = ?')
  return ({ roomId, state, previous }) => {
    if (needsReconciliation(state)) {
      markForReconciliation.run(roomId)
    } else if (previous && needsReconciliation(previous)) {
      unmarkForReconciliation.run(roomId)
    }
    // Only the difference is written. In a compacted room, an old finding can seem unreported because its callback has been removed.
    const before = previous ? findUnreportedChanges(previous) : []
    const after = findUnreportedChanges(state)
    for (const { eventId } of subtractChanges(before, after)) {
      deleteRows.run(roomId, eventId)
    }
    for (const { eventId, recordedAt, isUnexplainedOwner } of subtractChanges(after, before)) {
      insertRow.run(roomId, eventId, recordedAt, Number(isUnexplainedOwner))
    }
  }
}

const toChangeKey = ({ eventId, isUnexplainedOwner }: UnreportedChange): string => `${eventId} ${isUnexplainedOwner}`

const subtractChanges = (changes: readonly UnreportedChange[], others: readonly UnreportedChange[]): readonly UnreportedChange[] => {
  const otherKeys = new Set(others.map(toChangeKey))
  return changes.filter((change) => !otherKeys.has(toChangeKey(change)))
}
