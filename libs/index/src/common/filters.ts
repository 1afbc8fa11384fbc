import { foldText } from '#formats'
import { packTime } from '#index/projectors'
import { isOperationOpen, type OperationStatus } from '#room'
import type { OperationFilter, RoomFilter } from './query-types.js'
import { anyOfCondition, matchAnyColumn, optionalCondition, type SqlCondition, type PagedQuery, type PageRequest } from './paging.js'

const sortColumns = { updatedAt: 'updated_at', createdAt: 'created_at', roomId: 'room_id' } as const
/** The name that SQLite gives to the primary key index. */
const primaryKeyIndex = 'sqlite_autoindex_rooms_1'
const indexes = {
  ofAll: { updatedAt: 'rooms_by_update', createdAt: 'rooms_by_creation', roomId: primaryKeyIndex },
  ofOwner: { updatedAt: 'rooms_of_owner_by_update', createdAt: 'rooms_of_owner_by_creation', roomId: 'rooms_of_owner' },
}

/**
 * Builds the query for a page of rooms. The query names its index explicitly, because SQLite assumes that only about ten rooms have any
 * given status. It would therefore scan all rooms with that status instead of using a more selective index.
 */
export const buildRoomsQuery = ({ status, sort = '-updatedAt', ...filter }: RoomFilter): PagedQuery => {
  const sortField = sort.replace('-', '') as keyof typeof sortColumns
  const indexWithoutOwner = filter.recordedSince === undefined && filter.roomId === undefined ? indexes.ofAll[sortField] : primaryKeyIndex
  return {
    table: 'rooms',
    index: filter.owner === undefined ? indexWithoutOwner : indexes.ofOwner[sortField],
    oneOf: (status ? [status] : ['active', 'destroyed']).map((value) => ['status = ?', value]),
    where: roomConditions(filter),
    order: sortField === 'roomId' ? [sortColumns.roomId] : [sortColumns[sortField], sortColumns.roomId],
    packers: { updated_at: packTime, created_at: packTime },
    descending: sort.startsWith('-'),
    // A subquery is used because a separate statement for each room would acquire and release SQLite's locks every time.
    view: '(SELECT view FROM room_views WHERE room_views.room_id = rooms.room_id) AS view',
  }
}

const roomConditions = (filter: RoomFilter): readonly SqlCondition[] => {
  const { roomId, owner, category, activityStatus, isPublicVisible, updatedSince, recordedSince, q } = filter
  return [
    ...anyOfCondition(roomId, 'room_id'),
    ...anyOfCondition(owner, 'owner'),
    ...optionalCondition(category === undefined ? undefined : `,${category},`, 'instr(categories, ?)'),
    ...optionalCondition(activityStatus, 'activity_status = ?'),
    ...optionalCondition(isPublicVisible === undefined ? undefined : Number(isPublicVisible), 'is_public_visible = ?'),
    ...optionalCondition(packTime(updatedSince), 'updated_at >= ?'),
    ...optionalCondition(recordedSince, 'room_id IN (SELECT room_id FROM room_views WHERE recorded_at >= ?)'),
    ...(q === undefined ? [] : [textSearchCondition(q)]),
  ]
}

/** Matches rooms that have each word of the text in their ID, name, or owner. It uses `instr` instead of `LIKE`, so `%` and `_` are literal. */
export const textSearchCondition = (text: string): SqlCondition => {
  const words = text.match(/\S+/g) ?? [text]
  return [
    words.map(() => '(instr(folded_id, ?) OR instr(folded_name, ?) OR instr(owner, ?) OR instr(upper(owner), ?))').join(' AND '),
    ...words.flatMap((word) => [foldText(word), foldText(word), word, foldText(word)]),
  ]
}

/** The columns that a filter for a requester matches, as `isRequester` does. */
export const requesterColumns = ['requested_by', 'requester_name']

type OperationsRequest = OperationFilter & Pick<PageRequest, 'cursor'>

/** The expression of the index `operations_of_kind`. */
const operationKind = "view ->> 'kind'"

/** Builds the query for a page of operations, newest first. */
export const buildOperationsQuery = (filter: OperationsRequest): PagedQuery => {
  const { kind, roomId, requestedBy, onBehalfOf } = filter
  const query = { table: 'operations', where: operationConditions(filter), order: ['requested_at', 'operation_id'], descending: true }
  // A room or a person usually has fewer operations than a kind, so their indexes come first.
  if (kind !== undefined && (roomId ?? requestedBy ?? onBehalfOf) === undefined) {
    return { ...query, index: 'operations_of_kind', oneOf: [...new Set(kind)].map((value) => [`${operationKind} = ?`, value]) }
  }
  return {
    ...query,
    ...(requestedBy !== undefined && { oneOf: matchAnyColumn(requesterColumns, requestedBy) }),
    where: [...query.where, ...anyOfCondition(kind, `+(${operationKind})`)],
  }
}

const operationConditions = ({
  status,
  roomId,
  onBehalfOf,
  since,
  from,
  to,
  cursor,
  retries,
}: OperationsRequest): readonly SqlCondition[] => [
  ...(status === undefined ? [] : statusConditions(status)),
  ...optionalCondition(roomId, 'room_id = ?'),
  ...optionalCondition(onBehalfOf, 'on_behalf_of = ?'),
  ...optionalCondition(since, 'requested_at >= ?'),
  ...optionalCondition(from, 'requested_at >= ?'),
  // After the first page, the unary `+` makes SQLite start at the cursor instead of the end of the period.
  ...optionalCondition(to, cursor === undefined ? 'requested_at < ?' : '+requested_at < ?'),
  ...(retries ? [retryCondition(retries)] : []),
]

/**
 * A retry is the same command from the same requester within an hour, with or without an idempotency key. Only the room's next 100
 * operations are searched, so that a flood of attempts does not take quadratic time.
 */
const retryCondition = ({ isRetried, errorCodes }: NonNullable<OperationFilter['retries']>): SqlCondition => [
  `CASE WHEN status = 'rejected' AND view ->> '$.vendor.errorCode' IN (${errorCodes.map(() => '?').join()}) THEN EXISTS (
     SELECT 1 FROM (
       SELECT status, requested_by, on_behalf_of, view FROM operations AS later
       WHERE later.room_id = operations.room_id AND later.requested_at > operations.requested_at
         AND later.requested_at <= strftime('%Y-%m-%dT%H:%M:%fZ', operations.requested_at, '+1 hour')
       ORDER BY later.requested_at LIMIT 100
     ) AS retry
     WHERE retry.status IN ('accepted', 'confirmed')
       AND (retry.requested_by, retry.on_behalf_of, retry.view -> 'kind', retry.view -> 'parameters')
         IS (operations.requested_by, operations.on_behalf_of, operations.view -> 'kind', operations.view -> 'parameters')
   ) ELSE 0 END = ?`,
  ...errorCodes,
  Number(isRetried),
]

/**
 * Builds the conditions that filter operations by status. If there are several statuses, the status index cannot return the rows in order,
 * so a unary `+` is added to keep SQLite from using that index. Open operations are rare, so they have their own partial index. The other
 * statuses are common, so scanning another index finds them quickly.
 */
const statusConditions = (status: readonly OperationStatus[]): readonly SqlCondition[] => {
  if (status.length === 1) {
    return [['status = ?', status[0]!]]
  }
  const isOneOf: SqlCondition = [`+status IN (${status.map(() => '?').join()})`, ...status]
  return status.every((value) => isOperationOpen({ status: value })) ? [['is_open = 1'], isOneOf] : [isOneOf]
}
