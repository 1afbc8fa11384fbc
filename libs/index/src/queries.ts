import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import type { Operation, Ownership, AsOf } from '#room'
import type { IndexedRoom, OperationFilter, RoomFilter, UnreportedChangeSummary, UnreportedChange } from './query-types.js'
import { createAnomalyReader } from './anomalies.js'
import { createBroadcastReader } from './broadcasts.js'
import { operationConditions, buildRoomsQuery } from './filters.js'
import { parseViewColumn, readPage, type PageRequest } from './paging.js'
import { createSplitPointReader } from './split-points.js'
import { createRoomSnapshotStore } from './room-snapshots.js'
import { newestRecordedAtSql } from './schema.js'
import { createSearch } from './search.js'

/** Both come in their order and are merged, so that a page costs no more than itself. */
export const roomIdsSql = `
  SELECT room_id FROM room_views WHERE room_id > :after UNION SELECT room_id FROM operations WHERE room_id > :after
  ORDER BY room_id LIMIT :limit`

export const activeRoomsSql = `SELECT room_id FROM rooms WHERE status = 'active' AND room_id > ? ORDER BY room_id LIMIT ?`

/** An ownership may be bounded by a fact that was recorded after `knownAt`, so the bounds only count without `knownAt`. */
export const roomsPossiblyOwnedSql = `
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

/** A part of a list of room ids, in their order. `after`: the last room of the page before; it need not be there any more. */
type IdsRequest = { readonly limit: number; readonly after?: string | undefined }
type OpenRequest = { readonly limit: number; readonly after?: Pick<Operation, 'requestedAt' | 'operationId'> | undefined }

const idsOf = (rows: readonly Record<string, SQLOutputValue>[]): readonly string[] => rows.map((row) => String(row['room_id']))

/** The queries of the index. */
export const createIndexQueries = (db: DatabaseSync) => {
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
  const naming = db.prepare(roomsPossiblyOwnedSql)
  const unreported = db.prepare(unreportedSql)
  const unreportedList = db.prepare(unreportedListSql)
  return {
    ...createAnomalyReader(db),
    ...createBroadcastReader(db),
    ...createSearch(db),
    ...createSplitPointReader(db),
    loadSnapshot: createRoomSnapshotStore(db).read,
    /** Rooms that facts are known of. */
    listRooms: (query: RoomFilter & PageRequest) => readPage<IndexedRoom>(db, query, buildRoomsQuery(query)),
    /** Whatever is recorded of a room from now on, `recordedSince` finds it with this time; undefined while there is no room. */
    recordedUntil: () => (newest.get()?.['recorded_at'] as string | null) ?? undefined,
    findOperation: (operationId: string) => {
      const row = find.get(operationId)
      return row && { roomId: String(row['room_id']) }
    },
    /** Newest first. */
    listOperations: (query: OperationFilter & PageRequest) =>
      readPage<Operation>(db, query, { table: 'operations', where: operationConditions(query), ...operationOrder }),
    /** Neither confirmed nor rejected, oldest first. `after`: the last operation of the page before. */
    openOperations: ({ limit, after }: OpenRequest): readonly Operation[] =>
      open.all(after?.requestedAt ?? '', after?.operationId ?? '', limit).map(parseViewColumn<Operation>),
    /** Rooms with a fact after their end that no look at the vendor has explained yet. */
    roomsToReconcile: ({ limit, after = '' }: IdsRequest) => idsOf(toAskAbout.all(after, limit)),
    /** Rooms that a fact is known of, or that a command was about. */
    roomIds: ({ limit, after = '' }: IdsRequest) => idsOf(ids.all({ after, limit })),
    /** @param since RFC 3339 UTC with milliseconds: those that were found later are counted */
    summarizeUnreported: (since: string): UnreportedChangeSummary => ({ ...(unreported.get(since) as unknown as UnreportedChangeSummary) }),
    /** The newest of them. */
    listUnreported: (since: string, limit: number) => unreportedList.all(since, limit) as unknown as readonly UnreportedChange[],
    /** Rooms that the ledger holds to be there. */
    activeRooms: ({ limit, after = '' }: IdsRequest) => idsOf(active.all(after, limit)),
    /** How many of these rooms it holds to be there. */
    countActive: (roomIds: readonly string[]) => Number(activeAmong.get(JSON.stringify(roomIds))?.['n']),
    /** A random one of them; undefined when there is none. */
    randomActiveRoom: (): string | undefined => idsOf(activeAt.all(Math.floor(Math.random() * Number(activeCount.get()?.['n']))))[0],
    /** By `since`, newest first; those whose beginning was not seen come last. */
    ownerships: (account: string, page: PageRequest) =>
      readPage<Ownership>(db, page, { table: 'ownerships', where: [['account = ?', account]], ...ownershipOrder }),
    /** Rooms of which an account may have been the owner, seen from another time, from an id on: those of which it was, and some more. */
    roomsPossiblyOwnedBy: (account: string, { at, knownAt, from, limit }: AsOf & { readonly from: string; readonly limit: number }) =>
      idsOf(naming.all({ account, from, limit, at: knownAt === undefined ? (at ?? null) : null, knownAt: knownAt ?? null })),
  }
}
export type IndexQueries = ReturnType<typeof createIndexQueries>

const operationOrder = { order: ['requested_at', 'operation_id'], descending: true }
const ownershipOrder = { order: ['since', 'room_id', 'event_id'], descending: true }
