import type { DatabaseSync, SQLInputValue, SQLOutputValue } from 'node:sqlite'
import { decodeCursor, encodeCursor } from '#store'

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
export type Listed<Item> = Page<Item> | { readonly refused: 'bad-cursor' }

/** A condition of a WHERE, with the values of its question marks. */
export type Condition = readonly [sql: string, ...values: SQLInputValue[]]

/** A condition where a value is asked for. */
export const when = (value: SQLInputValue | undefined, sql: string): Condition[] => (value === undefined ? [] : [[sql, value]])

export interface PagedQuery<T> {
  readonly db: DatabaseSync
  readonly table: string
  readonly where: readonly Condition[]
  /** The columns that order the rows, together unique among those that `where` leaves. */
  readonly order: readonly string[]
  readonly descending: boolean
  /** A column that `toItem` needs beside those of the order. */
  readonly carrying?: string
  readonly toItem: (row: Record<string, SQLOutputValue>) => T
  readonly limit: number
  readonly cursor?: string | undefined
}

/**
 * Pages by key, not by offset: rows that come or go meanwhile neither repeat nor hide others. A row whose own key
 * changes (a room that is updated, in the order of updates) stands at its new place.
 */
export const readPage = <T>(query: PagedQuery<T>): Listed<T> => {
  const { db, table, order, descending, toItem, limit, cursor } = query
  const list = `${table}:${descending ? '-' : ''}${order.join()}`
  const after = cursor === undefined ? undefined : keyIn(cursor, list, order.length)
  if (cursor !== undefined && !after) return { refused: 'bad-cursor' }
  const { sql, values } = pageSql(query, after)
  // One more than asked for shows whether there is another page.
  const found = db.prepare(sql).all(...values, limit + 1)
  const rows = found.slice(0, limit)
  const last = rows.at(-1)
  const key = last && found.length > limit && order.map((column) => last[column])
  return { items: rows.map(toItem), nextCursor: key ? cursorAfter(list, key) : null }
}

/** The values are those of all question marks but the last, the limit. */
export const pageSql = (
  { table, where, order, descending, carrying }: Pick<PagedQuery<unknown>, 'table' | 'where' | 'order' | 'descending' | 'carrying'>,
  after: readonly string[] = [],
): { readonly sql: string; readonly values: readonly SQLInputValue[] } => {
  const beyond: Condition[] =
    after.length === 0 ? [] : [[`(${order.join()}) ${descending ? '<' : '>'} (${order.map(() => '?').join()})`, ...after]]
  const conditions = [...where, ...beyond]
  const columns = carrying === undefined ? order : [...order, carrying]
  const sql = `
    SELECT ${columns.join()} FROM ${table}
    ${conditions.length === 0 ? '' : `WHERE ${conditions.map(([condition]) => condition).join(' AND ')}`}
    ORDER BY ${order.map((column) => `${column} ${descending ? 'DESC' : 'ASC'}`).join()} LIMIT ?`
  return { sql, values: conditions.flatMap(([, ...values]) => values) }
}

/** The cursor behind a row: the name of the list and its order, and the row's key. */
export const cursorAfter = (list: string, key: readonly unknown[]): string => encodeCursor(list, ...key.map(String))

/** @returns the key to go on from; undefined for what is no cursor of this list in this order. */
export const keyIn = (cursor: string, list: string, length: number): readonly string[] | undefined => {
  const [name, ...key] = decodeCursor(cursor, Array<'text'>(1 + length).fill('text')) ?? []
  return name === list ? key : undefined
}
