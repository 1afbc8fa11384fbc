import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import type { Operation, Ownership } from '#room'
import type { IndexedRoom, Reader, RoomSort, Unreported, UnreportedChange } from './directory.js'
import { createAnomalyReader } from './anomalies.js'
import { createBroadcastReader } from './broadcasts.js'
import { operationConditions, roomConditions } from './filters.js'
import { readPage } from './paging.js'
import { createCutsReader } from './room-cuts.js'
import { createRoomStates } from './room-states.js'
import { newestRecordedAtSql } from './schema.js'
import { createSearch } from './search.js'

const fromView = <T>(row: Record<string, SQLOutputValue> | undefined): T => JSON.parse(String(row?.['view'])) as T

/** Both come in their order and are merged, so that a page costs no more than itself. */
export const roomIdsSql = `
  SELECT room_id FROM rooms WHERE room_id > :after UNION SELECT room_id FROM operations WHERE room_id > :after
  ORDER BY room_id LIMIT :limit`

export const activeRoomsSql = `SELECT room_id FROM rooms WHERE status = 'active' AND room_id > ? ORDER BY room_id LIMIT ?`

/** An ownership may be bounded by a fact that was recorded after `knownAt`, so the bounds only count without `knownAt`. */
export const roomsNamingSql = `
  SELECT room_id FROM named_owners
  WHERE account = :account AND room_id >= :from
    AND (:knownAt IS NULL OR known_at <= :knownAt)
    AND (:at IS NULL OR (since <= :at AND (until IS NULL OR until > :at)))
  ORDER BY room_id LIMIT :limit`

const unreportedSql = `
  SELECT count(*) AS changes, coalesce(sum(is_unexplained_owner), 0) AS unexplainedOwners,
    (SELECT max(recorded_at) FROM unreported_changes) AS foundAt, (SELECT at FROM callbacks_heard) AS callbackAt
  FROM unreported_changes WHERE recorded_at > ?`

const unreportedListSql = `
  SELECT room_id AS roomId, event_id AS eventId, recorded_at AS foundAt FROM unreported_changes
  WHERE recorded_at > ? ORDER BY recorded_at DESC LIMIT ?`

export const createReader = (db: DatabaseSync): Reader => {
  const newest = db.prepare(newestRecordedAtSql)
  const find = db.prepare('SELECT room_id FROM operations WHERE operation_id = ?')
  const open = db.prepare(
    'SELECT view FROM operations WHERE is_open = 1 AND (requested_at, operation_id) > (?, ?) ORDER BY requested_at, operation_id LIMIT ?',
  )
  const toAskAbout = db.prepare('SELECT room_id FROM rooms_to_ask_about WHERE room_id > ? ORDER BY room_id LIMIT ?')
  const ids = db.prepare(roomIdsSql)
  const active = db.prepare(activeRoomsSql)
  const activeAmong = db.prepare(`SELECT count(*) AS n FROM rooms WHERE status = 'active' AND room_id IN (SELECT value FROM json_each(?))`)
  const activeCount = db.prepare(`SELECT count(*) AS n FROM rooms WHERE status = 'active'`)
  const activeAt = db.prepare(`SELECT room_id FROM rooms WHERE status = 'active' ORDER BY room_id LIMIT 1 OFFSET ?`)
  const naming = db.prepare(roomsNamingSql)
  const unreported = db.prepare(unreportedSql)
  const unreportedList = db.prepare(unreportedListSql)
  return {
    ...createAnomalyReader(db),
    ...createBroadcastReader(db),
    ...createSearch(db),
    ...createCutsReader(db),
    storedRoom: createRoomStates(db).read,
    listRooms: ({ limit, cursor, sort = '-updatedAt', ...filter }) =>
      readPage<IndexedRoom>({
        db,
        table: 'rooms',
        where: roomConditions(filter),
        ...roomOrder(sort),
        // Within the statement: one for each room would take and give back SQLite's locks each time.
        carrying: '(SELECT view FROM room_views WHERE room_views.room_id = rooms.room_id) AS view',
        toItem: fromView,
        limit,
        cursor,
      }),
    recordedUntil: () => (newest.get()?.['recorded_at'] as string | null) ?? undefined,
    findOperation: (operationId) => {
      const row = find.get(operationId)
      return row && { roomId: String(row['room_id']) }
    },
    listOperations: ({ limit, cursor, ...filter }) =>
      readPage<Operation>({
        db,
        table: 'operations',
        where: operationConditions(filter),
        order: ['requested_at', 'operation_id'],
        descending: true,
        carrying: 'view',
        toItem: fromView,
        limit,
        cursor,
      }),
    openOperations: ({ limit, after }) =>
      open.all(after?.requestedAt ?? '', after?.operationId ?? '', limit).map((row) => fromView<Operation>(row)),
    roomsToAskAbout: ({ limit, after = '' }) => toAskAbout.all(after, limit).map((row) => String(row['room_id'])),
    roomIds: ({ limit, after = '' }) => ids.all({ after, limit }).map((row) => String(row['room_id'])),
    unreported: (since) => ({ ...(unreported.get(since) as unknown as Unreported) }),
    listUnreported: (since, limit) => unreportedList.all(since, limit) as unknown as readonly UnreportedChange[],
    activeRooms: ({ limit, after = '' }) => active.all(after, limit).map((row) => String(row['room_id'])),
    countActive: (roomIds) => Number(activeAmong.get(JSON.stringify(roomIds))?.['n']),
    anyActiveRoom: () => {
      const row = activeAt.get(Math.floor(Math.random() * Number(activeCount.get()?.['n'])))
      return row && String(row['room_id'])
    },
    ownerships: (account, { limit, cursor }) =>
      readPage<Ownership>({
        db,
        table: 'ownerships',
        where: [['account = ?', account]],
        order: ['since', 'room_id', 'event_id'],
        descending: true,
        carrying: 'view',
        toItem: fromView,
        limit,
        cursor,
      }),
    roomsNaming: (account, { at = null, knownAt = null, from, limit }) =>
      naming.all({ account, from, limit, at: knownAt === null ? at : null, knownAt }).map((row) => String(row['room_id'])),
  }
}

const columns = { updatedAt: 'updated_at', createdAt: 'created_at', roomId: 'room_id' } as const

export const roomOrder = (sort: RoomSort): { order: readonly string[]; descending: boolean } => {
  const column = columns[sort.replace('-', '') as keyof typeof columns]
  return { order: column === 'room_id' ? [column] : [column, 'room_id'], descending: sort.startsWith('-') }
}
