import { isOperationOpen, type OperationStatus } from '#room'
import type { OperationFilter, RoomFilter } from './query-types.js'
import { optionalCondition, type SqlCondition, type PagedQuery } from './paging.js'

const columns = { updatedAt: 'updated_at', createdAt: 'created_at', roomId: 'room_id' } as const
/** SQLite's name of the primary key. */
const byId = 'sqlite_autoindex_rooms_1'
const indexes = {
  ofAll: { updatedAt: 'rooms_by_update', createdAt: 'rooms_by_creation', roomId: byId },
  ofOwner: { updatedAt: 'rooms_of_owner_by_update', createdAt: 'rooms_of_owner_by_creation', roomId: 'rooms_of_owner' },
}

/** The index is named: SQLite expects ten rooms of a status, and would walk all of them where another index finds the few. */
export const buildRoomsQuery = ({ status, sort = '-updatedAt', ...filter }: RoomFilter): PagedQuery => {
  const by = sort.replace('-', '') as keyof typeof columns
  return {
    table: 'rooms',
    index: filter.owner !== undefined ? indexes.ofOwner[by] : filter.recordedSince !== undefined ? byId : indexes.ofAll[by],
    oneOf: (status ? [status] : ['active', 'destroyed']).map((one) => ['status = ?', one]),
    where: roomConditions(filter),
    order: by === 'roomId' ? [columns.roomId] : [columns[by], columns.roomId],
    descending: sort.startsWith('-'),
    // Within the statement: one for each room would take and give back SQLite's locks each time.
    view: '(SELECT view FROM room_views WHERE room_views.room_id = rooms.room_id) AS view',
  }
}

const roomConditions = (filter: RoomFilter): readonly SqlCondition[] => {
  const { owner, category, activityStatus, isPublicVisible, updatedSince, recordedSince, q } = filter
  return [
    ...optionalCondition(owner, 'owner = ?'),
    ...optionalCondition(category === undefined ? undefined : `,${category},`, 'instr(categories, ?)'),
    ...optionalCondition(activityStatus, 'activity_status = ?'),
    ...optionalCondition(isPublicVisible === undefined ? undefined : Number(isPublicVisible), 'is_public_visible = ?'),
    ...optionalCondition(updatedSince, 'updated_at >= ?'),
    ...optionalCondition(recordedSince, 'room_id IN (SELECT room_id FROM room_views WHERE recorded_at >= ?)'),
    ...(q === undefined ? [] : [textSearchCondition(q)]),
  ]
}

/** In a room's id, its name or its owner. `instr` compares characters, not patterns: what is looked for may hold `%` and `_`. */
export const textSearchCondition = (text: string): SqlCondition => {
  const folded = normalizeForSearch(text)
  return ['(instr(folded_id, ?) OR instr(folded_name, ?) OR instr(owner, ?) OR instr(upper(owner), ?))', folded, folded, text, folded]
}

export const operationConditions = ({ status, roomId, requestedBy, since }: OperationFilter): readonly SqlCondition[] => [
  ...(status === undefined ? [] : statusConditions(status)),
  ...optionalCondition(roomId, 'room_id = ?'),
  ...optionalCondition(requestedBy, 'requested_by = ?'),
  ...optionalCondition(since, 'requested_at >= ?'),
]

/** Several: each index but that of the status keeps the order. Open operations are few and have one of their own; of the others there are many. */
const statusConditions = (status: readonly OperationStatus[]): readonly SqlCondition[] => {
  if (status.length === 1) {
    return [['status = ?', status[0]!]]
  }
  const isOneOf: SqlCondition = [`+status IN (${status.map(() => '?').join()})`, ...status]
  return status.every((one) => isOperationOpen({ status: one })) ? [['is_open = 1'], isOneOf] : [isOneOf]
}

/**
 * Text as it is compared in a search: without regard to case, and to how accents are composed. Upper case, since its
 * rules look at one character at a time (lower case writes the Greek sigma by its place in the word): a part of a text
 * stays a part of it.
 */
export const normalizeForSearch = (text: string): string => text.normalize('NFC').toUpperCase()
