import type { DatabaseSync } from 'node:sqlite'
import type { RecordedEvent } from '#store'
import { logCheckpointWriter } from '#index/derived'
import { isOpen, isUnexplained, viewOfRoom, type RoomState, type RoomView } from '#room'
import { createAnomaliesWriter } from './anomalies-writer.js'
import { createBroadcastsWriter } from './broadcasts-writer.js'
import { foldText } from './filters.js'
import { createFlagFinder } from './flags-writer.js'
import { mayMoveOwnerships } from './ownerships.js'
import { createOwnersWriter } from './owners-writer.js'
import { createCutsWriter } from './room-cuts.js'
import { newestRecordedAtSql, tablesOfRooms } from './schema.js'
import { createUnreportedWriter } from './unreported-writer.js'

/** Writes what a batch changed, together with how far it reaches; to be called in one transaction. */
export const createWriter = (db: DatabaseSync) => {
  const putRoom = db.prepare('INSERT OR REPLACE INTO rooms VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)')
  const putView = db.prepare(
    'INSERT INTO room_views VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET recorded_at = excluded.recorded_at, view = excluded.view',
  )
  const newest = db.prepare(newestRecordedAtSql)
  const raise = db.prepare('UPDATE room_views SET recorded_at = :recordedAt WHERE room_id = :roomId AND recorded_at < :recordedAt')
  const putOperation = db.prepare('INSERT OR REPLACE INTO operations VALUES (?, ?, ?, ?, ?, ?, ?)')
  const findAbsent = db.prepare('SELECT value FROM json_each(?) WHERE NOT EXISTS (SELECT 1 FROM room_views WHERE room_id = value)')
  const drops = tablesOfRooms.map((table) => db.prepare(`DELETE FROM ${table} WHERE room_id = ?`))
  const owners = createOwnersWriter(db)
  const unreported = createUnreportedWriter(db)
  const broadcasts = createBroadcastsWriter(db)
  const anomalies = createAnomaliesWriter(db)
  const cuts = createCutsWriter(db)
  const writeCheckpoint = logCheckpointWriter(db)
  const findFlags = createFlagFinder()
  const putToAskAbout = db.prepare('INSERT OR IGNORE INTO rooms_to_ask_about VALUES (?)')
  const dropToAskAbout = db.prepare('DELETE FROM rooms_to_ask_about WHERE room_id = ?')

  const writeSearched = ({ roomId, status, createdAt, updatedAt, owner, info }: RoomView): void => {
    const { roomName = '', category = [], activityStatus = null, isPublicVisible } = info
    putRoom.run(
      roomId,
      status,
      // A room whose beginning was not seen is older than what the ledger knows: it stands before all others.
      createdAt ?? '',
      updatedAt,
      owner,
      activityStatus,
      isPublicVisible === undefined ? null : Number(isPublicVisible),
      category.map((tag) => `,${tag},`).join(''),
      foldText(roomId),
      foldText(roomName),
    )
  }
  const writeOperations = ({ operations }: RoomState, previous: RoomState | undefined): void => {
    for (const [index, operation] of operations.entries()) {
      if (previous?.operations[index] === operation) continue
      const { operationId, roomId, status, requestedBy, requestedAt } = operation
      putOperation.run(operationId, roomId, status, Number(isOpen(operation)), requestedBy.id, requestedAt, JSON.stringify(operation))
    }
  }
  return {
    /** @param previous the room as the rows show it so far; undefined when there are none @param recordedAt when something was last recorded of it */
    writeRoom: (roomId: string, state: RoomState, previous: RoomState | undefined, recordedAt: string): void => {
      const row = viewOfRoom(roomId, state)
      if (row && previous?.life !== state.life) writeSearched(row)
      if (row) putView.run(roomId, recordedAt, JSON.stringify({ ...row, flags: findFlags(state, previous) }))
      writeOperations(state, previous)
      if (isUnexplained(state)) putToAskAbout.run(roomId)
      else if (previous && isUnexplained(previous)) dropToAskAbout.run(roomId)
      if (!previous || mayMoveOwnerships(previous, state)) owners.write(roomId, state, previous)
      unreported.write(roomId, state, previous)
      broadcasts.write(roomId, state, previous)
      anomalies.write(roomId, state, previous)
      cuts.write(roomId, state, previous)
    },
    /** The rooms among these that have no row. */
    absentAmong: (roomIds: readonly string[]): readonly string[] =>
      findAbsent.all(JSON.stringify(roomIds)).map(({ value }) => String(value)),
    /** Forgets a room. */
    removeRoom: (roomId: string): void => {
      for (const drop of drops) drop.run(roomId)
      broadcasts.remove(roomId)
    },
    newestRecordedAt: (): string => String(newest.get()?.['recorded_at'] ?? ''),
    /** Something was recorded of a room no earlier than that. */
    raiseRecordedAt: (roomId: string, recordedAt: string): void => void raise.run({ roomId, recordedAt }),
    writeCheckpoint: (last: RecordedEvent): void => {
      unreported.writeHeard()
      writeCheckpoint(last)
    },
  }
}
