import type { DatabaseSync, SQLInputValue, SQLOutputValue } from 'node:sqlite'
import { decodeListCursor, encodeListCursor } from '#store'

export interface PageRequest {
  readonly limit: number
  readonly cursor?: string | undefined
}
/** A part of a list. `nextCursor`: where the next part begins; null at the end. */
export interface Page<Item> {
  readonly items: readonly Item[]
  readonly nextCursor: string | null
}
/** `bad-cursor`: it is not valid for this list in this order. */
export type PageResult<Item> = Page<Item> | { readonly refused: 'bad-cursor' }

/** A condition of a WHERE, with the values of its question marks. */
export type SqlCondition = readonly [sql: string, ...values: SQLInputValue[]]

/** A condition where a value is asked for. */
export const optionalCondition = (value: SQLInputValue | undefined, sql: string): SqlCondition[] =>
  value === undefined ? [] : [[sql, value]]

export interface PagedQuery {
  readonly table: string
  /** Default: SQLite chooses. */
  readonly index?: string
  readonly where: readonly SqlCondition[]
  /** Each row fits one of these. The rows of each are read in their order, and merged. */
  readonly oneOf?: readonly SqlCondition[]
  /** The columns that order the rows, together unique among those that `where` leaves. */
  readonly order: readonly string[]
  readonly descending: boolean
  /** Where the item is, as JSON. */
  readonly view?: string
}

/** The item that a row holds as JSON. */
export const parseViewColumn = <Item>({ view }: Record<string, SQLOutputValue>): Item => JSON.parse(String(view)) as Item

/**
 * Pages by key, not by offset: rows that come or go meanwhile neither repeat nor hide others. A row whose own key
 * changes (a room that is updated, in the order of updates) stands at its new place.
 */
export const readPage = <Item>(db: DatabaseSync, { limit, cursor }: PageRequest, query: PagedQuery): PageResult<Item> => {
  const { table, order, descending } = query
  const list = `${table}:${descending ? '-' : ''}${order.join()}`
  const after = cursor === undefined ? undefined : decodePageCursor(cursor, list, order.length)
  if (cursor !== undefined && !after) {
    return { refused: 'bad-cursor' }
  }
  const { sql, values } = buildPageSql({ view: 'view', ...query }, after)
  // One more than asked for shows whether there is another page.
  const found = db.prepare(sql).all(...values, limit + 1)
  const rows = found.slice(0, limit)
  const last = rows.at(-1)
  const key = last && found.length > limit && order.map((column) => last[column])
  return { items: rows.map(parseViewColumn<Item>), nextCursor: key ? encodePageCursor(list, key) : null }
}

/** The values are those of all question marks but the last, the limit. */
export const buildPageSql = (query: PagedQuery, after: readonly string[] = []) => {
  const { table, index, where, oneOf = [['true']], order, descending, view } = query
  const beyond: SqlCondition[] =
    after.length === 0 ? [] : [[`(${order.join()}) ${descending ? '<' : '>'} (${order.map(() => '?').join()})`, ...after]]
  const parts = oneOf.map((one) => [one, ...where, ...beyond])
  const columns = view === undefined ? order : [...order, view]
  const source = index === undefined ? table : `${table} INDEXED BY ${index}`
  const selects = parts.map((conditions) => `SELECT ${columns.join()} FROM ${source} WHERE ${conditions.map(([sql]) => sql).join(' AND ')}`)
  const sql = `${selects.join(' UNION ALL ')} ORDER BY ${order.map((column) => `${column} ${descending ? 'DESC' : 'ASC'}`).join()} LIMIT ?`
  return { sql, values: parts.flat().flatMap(([, ...values]) => values) }
}

/** The cursor behind a row: the name of the list and its order, and the row's key. */
export const encodePageCursor = (list: string, key: readonly unknown[]): string => encodeListCursor(list, ...key.map(String))

/** @returns the key to go on from; undefined for what is no cursor of this list in this order. */
export const decodePageCursor = (cursor: string, list: string, length: number): readonly string[] | undefined => {
  const [name, ...key] = decodeListCursor(cursor, Array<'text'>(1 + length).fill('text')) ?? []
  return name === list ? key : undefined
}
