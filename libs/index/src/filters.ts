import { isOpen, type OperationStatus } from '#room'
import type { OperationFilter, RoomFilter } from './directory.js'
import { when, type Condition, type PagedQuery } from './paging.js'

const columns = { updatedAt: 'updated_at', createdAt: 'created_at', roomId: 'room_id' } as const
/** SQLite's name of the primary key. */
const byId = 'sqlite_autoindex_rooms_1'
const indexes = {
  ofAll: { updatedAt: 'rooms_by_update', createdAt: 'rooms_by_creation', roomId: byId },
  ofOwner: { updatedAt: 'rooms_of_owner_by_update', createdAt: 'rooms_of_owner_by_creation', roomId: 'rooms_of_owner' },
}

/** The index is named: SQLite expects ten rooms of a status, and would walk all of them where another index finds the few. */
export const roomsQuery = ({ status, sort = '-updatedAt', ...filter }: RoomFilter): PagedQuery => {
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

const roomConditions = (filter: RoomFilter): readonly Condition[] => {
  const { owner, category, activityStatus, isPublicVisible, updatedSince, recordedSince, q } = filter
  return [
    ...when(owner, 'owner = ?'),
    ...when(category === undefined ? undefined : `,${category},`, 'instr(categories, ?)'),
    ...when(activityStatus, 'activity_status = ?'),
    ...when(isPublicVisible === undefined ? undefined : Number(isPublicVisible), 'is_public_visible = ?'),
    ...when(updatedSince, 'updated_at >= ?'),
    ...when(recordedSince, 'room_id IN (SELECT room_id FROM room_views WHERE recorded_at >= ?)'),
    ...(q === undefined ? [] : [containsText(q)]),
  ]
}

/** In a room's id, its name or its owner. `instr` compares characters, not patterns: what is looked for may hold `%` and `_`. */
export const containsText = (text: string): Condition => {
  const folded = foldText(text)
  return ['(instr(folded_id, ?) OR instr(folded_name, ?) OR instr(owner, ?) OR instr(upper(owner), ?))', folded, folded, text, folded]
}

export const operationConditions = ({ status, roomId, requestedBy, since }: OperationFilter): readonly Condition[] => [
  ...(status === undefined ? [] : statusConditions(status)),
  ...when(roomId, 'room_id = ?'),
  ...when(requestedBy, 'requested_by = ?'),
  ...when(since, 'requested_at >= ?'),
]

/** Several: each index but that of the status keeps the order. Open operations are few and have one of their own; of the others there are many. */
const statusConditions = (status: readonly OperationStatus[]): readonly Condition[] => {
  if (status.length === 1) return [['status = ?', status[0]!]]
  const isOneOf: Condition = [`+status IN (${status.map(() => '?').join()})`, ...status]
  return status.every((one) => isOpen({ status: one })) ? [['is_open = 1'], isOneOf] : [isOneOf]
}

/**
 * Text as it is compared in a search: without regard to case, and to how accents are composed. Upper case, since its
 * rules look at one character at a time (lower case writes the Greek sigma by its place in the word): a part of a text
 * stays a part of it.
 */
export const foldText = (text: string): string => text.normalize('NFC').toUpperCase()
