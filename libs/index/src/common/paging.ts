import type { DatabaseSync, SQLInputValue, SQLOutputValue } from 'node:sqlite'
import { packTime, unpackColumn, unpackJson } from '#index/projectors'
import { decodeListCursor, encodeListCursor } from '#store'

export interface PageRequest {
  readonly limit: number
  readonly cursor?: string | undefined
  /** Whether to count the matches on all pages. */
  readonly count?: boolean | undefined
}
export interface MatchCount {
  /** The number of matches on all pages. Present only with `count=true`. */
  readonly total?: number
}
/** One page of a list. Pass `nextCursor` to get the next page. It is null on the last page. */
export interface Page<Item> {
  readonly items: readonly Item[]
  readonly nextCursor: string | null
}
/** A page, or `bad-cursor` if the cursor is not valid for this list and sort order. */
export type PageResult<Item> = (Page<Item> & MatchCount) | { readonly refused: 'bad-cursor' }

/** A condition of a WHERE clause, followed by the values of its placeholders. */
export type SqlCondition = readonly [sql: string, ...values: SQLInputValue[]]

/** Returns the condition, or no conditions if the value is undefined. */
export const optionalCondition = (value: SQLInputValue | undefined, sql: string): SqlCondition[] =>
  value === undefined ? [] : [[sql, value]]

/** A filter value, or several of which any may match. */
export type AnyOf = string | readonly string[]

/** Returns the condition that a column has one of the values, or no conditions if `anyOf` is undefined. */
export const anyOfCondition = (anyOf: AnyOf | undefined, column: string): SqlCondition[] => {
  if (anyOf === undefined) {
    return []
  }
  const values = [anyOf].flat()
  return [[`${column} IN (${values.map(() => '?').join()})`, ...values]]
}

/** Returns one condition per column, for `oneOf`. Each excludes the rows of the earlier ones, so that no row is listed twice. */
export const matchAnyColumn = (columns: readonly string[], value: string): readonly SqlCondition[] =>
  columns.map((column, index) => {
    const exclusions = columns.slice(0, index).map((earlier) => ` AND ${earlier} IS NOT ${column}`)
    return [`${column} = ?${exclusions.join('')}`, value]
  })

/**
 * Returns the conditions `from` ≤ `at` < `to` for a list that is sorted by `at`. After the first page, a unary `+` keeps SQLite from
 * starting at the edge of the period, so that it starts at the cursor instead.
 */
export const periodConditions = (
  { from, to, cursor }: Readonly<Partial<Record<'from' | 'to' | 'cursor', string | undefined>>>,
  descending: boolean,
): readonly SqlCondition[] => {
  const startColumn = cursor === undefined ? 'at' : '+at'
  const [fromColumn, toColumn] = descending ? ['at', startColumn] : [startColumn, 'at']
  return [...optionalCondition(packTime(from), `${fromColumn} >= ?`), ...optionalCondition(packTime(to), `${toColumn} < ?`)]
}

export interface PagedQuery {
  readonly table: string
  /** The index to use. By default, SQLite chooses. */
  readonly index?: string
  readonly where: readonly SqlCondition[]
  /** A row must match one of these conditions. Each condition is queried separately, and the sorted results are merged. */
  readonly oneOf?: readonly SqlCondition[]
  /** The columns to sort by. Together, they must be unique among the rows that match `where`. */
  readonly order: readonly string[]
  readonly descending: boolean
  /** The packed columns of `order`, each with the function that packs it. A cursor contains the unpacked values. */
  readonly packers?: Readonly<Record<string, (value: string) => SQLInputValue>>
  /** The SELECT list for the columns that an item is built from, in addition to those of `order`. */
  readonly view?: string
}

export type Row = Readonly<Record<string, SQLOutputValue>>

/** Parses a row's `view` column, which is either JSON text or packed JSON. */
export const parseViewColumn = <Item>({ view }: Row): Item =>
  typeof view === 'string' ? (JSON.parse(view) as Item) : unpackJson<Item>(view as Uint8Array)

/**
 * Reads a page with keyset pagination, so concurrent inserts and deletes never cause other rows to be repeated or skipped. A row whose
 * sort key changes, such as an updated room in a list sorted by `updatedAt`, appears at its new position.
 */
export const readPage = <Item>(
  db: DatabaseSync,
  { limit, cursor, count }: PageRequest,
  query: PagedQuery,
  toItem: (row: Row) => Item = parseViewColumn,
): PageResult<Item> => {
  const { table, order, descending } = query
  const listName = `${table}:${descending ? '-' : ''}${order.join()}`
  const after = cursor === undefined ? undefined : decodePageCursor(cursor, listName, order.length)
  if (cursor !== undefined && !after) {
    return { refused: 'bad-cursor' }
  }
  const { sql, values } = buildPageSql({ view: 'view', ...query }, after)
  // Fetch one extra row to find out whether there is another page.
  const rowsWithExtra = db.prepare(sql).all(...values, limit + 1)
  const rows = rowsWithExtra.slice(0, limit)
  const last = rows.at(-1)
  const key =
    last && rowsWithExtra.length > limit && order.map((column) => (query.packers?.[column] ? unpackColumn(last[column]) : last[column]))
  const page = { items: rows.map(toItem), nextCursor: key ? encodePageCursor(listName, key) : null }
  return count ? { ...page, total: countMatches(db, query) } : page
}

const countMatches = (db: DatabaseSync, query: PagedQuery): number => {
  const { sql, values } = buildSelects(query, ['count(*) AS matches'], [])
  return Number(db.prepare(`SELECT sum(matches) AS total FROM (${sql})`).get(...values)?.['total'])
}

/** Builds one SELECT for each alternative in `oneOf`, and combines them. */
export const buildSelects = (
  { table, index, where, oneOf = [['true']] }: PagedQuery,
  columns: readonly string[],
  extraConditions: readonly SqlCondition[],
) => {
  const branches = oneOf.map((alternative) => [alternative, ...where, ...extraConditions])
  const source = index === undefined ? table : `${table} INDEXED BY ${index}`
  const selects = branches.map(
    (conditions) => `SELECT ${columns.join()} FROM ${source} WHERE ${conditions.map(([sql]) => sql).join(' AND ')}`,
  )
  return { sql: selects.join(' UNION ALL '), values: branches.flat().flatMap(([, ...values]) => values) }
}

/** Builds the SQL for a page. The returned values bind every placeholder except the last one, which is the limit. */
export const buildPageSql = (query: PagedQuery, after: readonly string[] = []) => {
  const { order, descending, packers, view } = query
  const key = after.map((value, index) => packers?.[order[index]!]?.(value) ?? value)
  const afterCursor: SqlCondition[] =
    after.length === 0 ? [] : [[`(${order.join()}) ${descending ? '<' : '>'} (${order.map(() => '?').join()})`, ...key]]
  const { sql, values } = buildSelects(query, view === undefined ? order : [...order, view], afterCursor)
  return { sql: `${sql} ORDER BY ${order.map((column) => `${column} ${descending ? 'DESC' : 'ASC'}`).join()} LIMIT ?`, values }
}

/** Encodes the cursor that points after a row. `listName` identifies both the list and its sort order. */
export const encodePageCursor = (listName: string, key: readonly unknown[]): string => encodeListCursor(listName, ...key.map(String))

/** Returns the key to continue after, or undefined if the cursor is not valid for this list and sort order. */
export const decodePageCursor = (cursor: string, listName: string, length: number): readonly string[] | undefined => {
  const [name, ...key] = decodeListCursor(cursor, Array<'text'>(1 + length).fill('text')) ?? []
  return name === listName ? key : undefined
}
