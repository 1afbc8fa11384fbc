import type { OwnerChange } from '#room'
import { optionalCondition, periodConditions, type PagedQuery, type PageRequest, type SqlCondition } from './paging.js'

export interface OwnerChangeFilter {
  /** Matches changes with `from` ≤ `at` < `to` (RFC 3339, UTC, with milliseconds). */
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly roomId?: string | undefined
  /** Matches the previous or the new owner. */
  readonly account?: string | undefined
  /** Matches the actor, the requesting credential, or the person that the credential acted for. */
  readonly by?: string | undefined
  /** Default: `desc`. */
  readonly order?: 'asc' | 'desc' | undefined
}

export interface IndexedOwnerChange extends OwnerChange {
  readonly roomId: string
  /** The last known name of the room in that broadcast. */
  readonly roomName: string | null
}

/** The name is read with the page, so that renaming a room does not rewrite its owner changes. */
const viewWithRoomName = `json_set(view, '$.roomName', json((
  SELECT broadcasts.view -> 'roomName' FROM broadcasts WHERE broadcasts.room_id = owner_changes.room_id AND broadcasts.life = owner_changes.life
))) AS view`

/** Builds the query for a page of owner changes. Each filter has an index in the order of the list. */
export const buildOwnerChangesQuery = (filter: OwnerChangeFilter & Pick<PageRequest, 'cursor'>): PagedQuery => {
  const { roomId, account, by, order } = filter
  const query = { table: 'owner_changes', order: ['at', 'room_id', 'sequence'], descending: order !== 'asc', view: viewWithRoomName }
  const inRange = periodConditions(filter, query.descending)
  const hasAccount = optionalCondition(account, '? IN (from_account, to_account)')
  const isMadeBy = optionalCondition(by, '? IN (actor, requested_by, on_behalf_of)')
  if (roomId !== undefined) {
    return { ...query, where: [['room_id = ?', roomId], ...inRange, ...hasAccount, ...isMadeBy] }
  }
  if (account !== undefined) {
    return { ...query, oneOf: matchAnyColumn(['from_account', 'to_account'], account), where: [...inRange, ...isMadeBy] }
  }
  if (by !== undefined) {
    return { ...query, oneOf: matchAnyColumn(['actor', 'requested_by', 'on_behalf_of'], by), where: inRange }
  }
  return { ...query, where: inRange }
}

/** Returns one condition per column. Each excludes the rows of the earlier ones, so that no row is listed twice. */
const matchAnyColumn = (columns: readonly string[], value: string): readonly SqlCondition[] =>
  columns.map((column, index) => {
    const exclusions = columns.slice(0, index).map((earlier) => ` AND ${earlier} IS NOT ${column}`)
    return [`${column} = ?${exclusions.join('')}`, value]
  })
