import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import { packId, packTime } from '#index/projectors'
import type { Operation, Ownership, PointInTimeFilter } from '#room'
import type { IndexedRoom, OperationFilter, RoomFilter, UnreportedChangeSummary, UnreportedChange } from './common/query-types.js'
import { buildActivityQuery, toActivityItem, type ActivityFilter } from './activity/activity.js'
import { createAnomalyReader } from './anomalies/anomalies.js'
import { createBroadcastDetailsReader } from './broadcasts/broadcast-details.js'
import { createBroadcastReader } from './broadcasts/broadcasts.js'
import { buildOperationsQuery, buildRoomsQuery } from './common/filters.js'
import { createOnAirHistoryReader } from './on-air/on-air-history.js'
import { createOnAirReader } from './on-air/on-air-reader.js'
import { buildOwnerChangesQuery, toOwnerChange, type OwnerChangeFilter } from './owners/owner-changes.js'
import { parseViewColumn, readPage, type PageRequest } from './common/paging.js'
import { createParticipantReader } from './on-air/participants.js'
import { createRoomSnapshotStore } from './indexing/room-snapshots.js'
import { newestRecordedAtSql } from './schema/schema.js'
import { createSearchQueries } from './search.js'
import { createStreamProblemReader } from './indexing/stream-problems.js'

/** Selects a page of room IDs. SQLite reads both tables in index order and merges them, so the cost depends only on the page size. */
export const roomIdsSql = `
  SELECT room_id FROM room_views WHERE room_id > :after UNION SELECT room_id FROM operations WHERE room_id > :after
  ORDER BY room_id LIMIT :limit`

export const activeRoomsSql = `SELECT room_id FROM rooms WHERE status = 'active' AND room_id > ? ORDER BY room_id LIMIT ?`

/**
 * Selects the rooms that an account may have owned. Do not pass `at` together with `knownAt`, because the stored ownership times may come
 * from events that were recorded after `knownAt`.
 */
export const ownedRoomCandidatesSql = `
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

/**
 * A request for a page of room IDs in ascending order. `after` is the last ID of the previous page, and may refer to a room that no longer
 * exists.
 */
type RoomIdsRequest = { readonly limit: number; readonly after?: string | undefined }
type OpenOperationsRequest = { readonly limit: number; readonly after?: Pick<Operation, 'requestedAt' | 'operationId'> | undefined }

const toRoomIds = (rows: readonly Record<string, SQLOutputValue>[]): readonly string[] => rows.map((row) => String(row['room_id']))

/** Prepares all queries of the room index. */
export const createIndexQueries = (db: DatabaseSync, trustedOperators?: readonly string[]) => {
  const onAirHistory = createOnAirHistoryReader(db)
  const selectNewestRecordedAt = db.prepare(newestRecordedAtSql)
  const selectOperationRoom = db.prepare('SELECT room_id FROM operations WHERE operation_id = ?')
  const selectOpenOperations = db.prepare(
    'SELECT view FROM operations WHERE is_open = 1 AND (requested_at, operation_id) > (?, ?) ORDER BY requested_at, operation_id LIMIT ?',
  )
  const selectRoomsToReconcile = db.prepare('SELECT room_id FROM rooms_to_ask_about WHERE room_id > ? ORDER BY room_id LIMIT ?')
  const selectRoomIds = db.prepare(roomIdsSql)
  const selectActiveRooms = db.prepare(activeRoomsSql)
  const countActiveAmong = db.prepare(
    `SELECT count(*) AS n FROM rooms WHERE status = 'active' AND room_id IN (SELECT value FROM json_each(?))`,
  )
  const countAllActive = db.prepare(`SELECT count(*) AS n FROM rooms WHERE status = 'active'`)
  const selectActiveAtOffset = db.prepare(`SELECT room_id FROM rooms WHERE status = 'active' ORDER BY room_id LIMIT 1 OFFSET ?`)
  const selectPossiblyOwned = db.prepare(ownedRoomCandidatesSql)
  const selectUnreportedSummary = db.prepare(unreportedSql)
  const selectUnreportedChanges = db.prepare(unreportedListSql)
  return {
    ...createAnomalyReader(db, trustedOperators),
    ...createBroadcastReader(db),
    ...createBroadcastDetailsReader(db),
    ...createOnAirReader(db),
    onAirHistory: () => onAirHistory,
    ...createParticipantReader(db),
    ...createSearchQueries(db),
    ...createStreamProblemReader(db),
    loadSnapshot: createRoomSnapshotStore(db).read,
    /** Lists the rooms that have at least one vendor-reported event. */
    listRooms: (query: RoomFilter & PageRequest) => readPage<IndexedRoom>(db, query, buildRoomsQuery(query)),
    /** Returns the time to pass as `recordedSince` to find every room that changes from now on, or undefined if there are no rooms. */
    recordedUntil: () => (selectNewestRecordedAt.get()?.['recorded_at'] as string | null) ?? undefined,
    findOperation: (operationId: string) => {
      const row = selectOperationRoom.get(operationId)
      return row && { roomId: String(row['room_id']) }
    },
    /** Lists operations, newest first. */
    listOperations: (query: OperationFilter & PageRequest) => readPage<Operation>(db, query, buildOperationsQuery(query)),
    /** Lists the operations that are still pending, oldest first. `after` is the last operation of the previous page. */
    openOperations: ({ limit, after }: OpenOperationsRequest): readonly Operation[] =>
      selectOpenOperations.all(after?.requestedAt ?? '', after?.operationId ?? '', limit).map(parseViewColumn<Operation>),
    /** Lists the rooms that need a reconciliation check, for example because a change was reported after the room was destroyed. */
    roomsToReconcile: ({ limit, after = '' }: RoomIdsRequest) => toRoomIds(selectRoomsToReconcile.all(after, limit)),
    /** Lists the IDs of all rooms that have a vendor-reported event or an operation. */
    roomIds: ({ limit, after = '' }: RoomIdsRequest) => toRoomIds(selectRoomIds.all({ after, limit })),
    /**
     * Counts the unreported changes (those without a callback) that reconciliation found after `since`, which is an RFC 3339 UTC timestamp
     * with milliseconds.
     */
    summarizeUnreported: (since: string): UnreportedChangeSummary => ({
      ...(selectUnreportedSummary.get(since) as unknown as UnreportedChangeSummary),
    }),
    /** Lists the unreported changes (those without a callback) that reconciliation found after `since`, newest first. */
    listUnreported: (since: string, limit: number) => selectUnreportedChanges.all(since, limit) as unknown as readonly UnreportedChange[],
    /** Lists the rooms that are active according to the ledger. */
    activeRooms: ({ limit, after = '' }: RoomIdsRequest) => toRoomIds(selectActiveRooms.all(after, limit)),
    /** Counts how many of the given rooms are active. */
    countActive: (roomIds: readonly string[]) => Number(countActiveAmong.get(JSON.stringify(roomIds))?.['n']),
    /** Returns a random active room, or undefined if there is none. */
    randomActiveRoom: (): string | undefined =>
      toRoomIds(selectActiveAtOffset.all(Math.floor(Math.random() * Number(countAllActive.get()?.['n']))))[0],
    listOwnerChanges: (query: OwnerChangeFilter & PageRequest) => readPage(db, query, buildOwnerChangesQuery(query), toOwnerChange),
    listActivity: (query: ActivityFilter & PageRequest) => readPage(db, query, buildActivityQuery(query), toActivityItem),
    /** Lists the periods in which an account owned a room, newest first. Periods with an unknown start time come last. */
    ownerships: (account: string, page: PageRequest) =>
      readPage<Ownership>(db, page, { table: 'ownerships', where: [['account = ?', account]], ...ownershipOrder }),
    /**
     * Lists candidate rooms for an as-of query, starting at the room ID `from`. The result includes every room that the account owned,
     * and may include others.
     */
    roomsPossiblyOwnedBy: (
      account: string,
      { at, knownAt, from, limit }: PointInTimeFilter & { readonly from: string; readonly limit: number },
    ) =>
      toRoomIds(
        selectPossiblyOwned.all({
          account,
          from,
          limit,
          at: knownAt === undefined ? packTime(at ?? null) : null,
          knownAt: packTime(knownAt ?? null),
        }),
      ),
  }
}
export type IndexQueries = ReturnType<typeof createIndexQueries>

const ownershipOrder = { order: ['since', 'room_id', 'event_id'], packers: { since: packTime, event_id: packId }, descending: true }
