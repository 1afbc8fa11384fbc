import type { DatabaseSync } from 'node:sqlite'
import { packId, packTime } from '#index/projectors'
import type { Anomaly, AnomalyKind } from '#room'
import { readPage, optionalCondition, type SqlCondition, type Page, type PageRequest, type PageResult } from '../common/paging.js'

export interface AnomalyFilter {
  /** Matches anomalies of any of these kinds. */
  readonly kinds?: readonly string[] | undefined
  readonly roomId?: string | undefined
  /** Matches anomalies that have (true) or do not have (false) a review. */
  readonly reviewed?: boolean | undefined
  /** Matches anomalies that are (true) or are not (false) marked as routine. */
  readonly routine?: boolean | undefined
  /** Matches anomalies whose `knownAt` is at or after this time (RFC 3339, UTC, with milliseconds). */
  readonly since?: string | undefined
  /** Matches anomalies whose `knownAt` is before this time. */
  readonly until?: string | undefined
}

export interface AnomaliesPage extends Page<Anomaly> {
  /** The number of anomalies of each kind, across all pages. */
  readonly total: { readonly [Kind in AnomalyKind]?: number }
}

/** The index also has the outside actions of trusted accounts, so that a new list of them needs no rebuild. */
const excludeTrusted = (trusted: readonly string[]): readonly SqlCondition[] =>
  trusted.length === 0 ? [] : [[`(+kind != 'outside-action' OR outsider NOT IN (${trusted.map(() => '?').join()}))`, ...trusted]]

export const anomalyConditions = (
  { kinds, roomId, reviewed, routine, since, until }: AnomalyFilter,
  cursor?: string,
  trusted: readonly string[] = [],
): readonly SqlCondition[] => [
  ...excludeTrusted(trusted),
  ...(kinds ? [[`kind IN (${kinds.map(() => '?').join()})`, ...kinds] as const] : []),
  ...optionalCondition(roomId, 'room_id = ?'),
  // The value is written into the SQL text. With a bound parameter, SQLite would not use the partial index of reviewed anomalies.
  ...(reviewed === undefined ? [] : [[`is_reviewed = ${Number(reviewed)}`] as const]),
  ...(routine === undefined ? [] : [[`is_routine = ${Number(routine)}`] as const]),
  ...optionalCondition(packTime(since), 'known_at >= ?'),
  // After the first page, the unary `+` makes SQLite start at the cursor instead of the end of the period.
  ...optionalCondition(packTime(until), cursor === undefined ? 'known_at < ?' : '+known_at < ?'),
]

const packers = { known_at: packTime, occurred_at: packTime, event_id: packId }

/** The sort order of the anomaly list: newest first. */
export const anomalyOrder = { order: ['known_at', 'occurred_at', 'room_id', 'event_id', 'kind'], packers, descending: true } as const

/**
 * Builds the SQL that counts anomalies by kind. There can be a million anomalies, so the query uses precomputed counts unless it filters
 * by room or time.
 */
export const anomalyTotalsSql = (filter: AnomalyFilter, trusted?: readonly string[]): string => {
  const usesCountsTable = (filter.roomId ?? filter.since ?? filter.until) === undefined
  const where = anomalyConditions(filter, undefined, trusted).map(([sql]) => `AND ${sql}`)
  return `SELECT kind, ${usesCountsTable ? 'sum(count)' : 'count(*)'} AS total FROM ${usesCountsTable ? 'anomaly_counts' : 'anomalies'}
    WHERE true ${where.join(' ')} GROUP BY +kind HAVING total > 0`
}

type AnomalyPageResult = Page<Anomaly> | { readonly refused: 'bad-cursor' }

const readAnomalyPage = (db: DatabaseSync, filter: AnomalyFilter & PageRequest, trusted: readonly string[]): AnomalyPageResult =>
  readPage<Anomaly>(db, filter, { table: 'anomalies', where: anomalyConditions(filter, filter.cursor, trusted), ...anomalyOrder })

/**
 * Creates the queries that list anomalies.
 * @param trusted The accounts whose outside actions are no anomalies.
 */
export const createAnomalyReader = (db: DatabaseSync, trusted: readonly string[] = []) => ({
  listAnomalies: (filter: AnomalyFilter & PageRequest): AnomaliesPage | { readonly refused: 'bad-cursor' } => {
    const page = readAnomalyPage(db, filter, trusted)
    if ('refused' in page) {
      return page
    }
    const totals = db
      .prepare(anomalyTotalsSql(filter, trusted))
      .all(...anomalyConditions(filter, undefined, trusted).flatMap(([, ...values]) => values))
    return { ...page, total: Object.fromEntries(totals.map(({ kind, total }) => [kind, total])) }
  },
  /** Like `listAnomalies`, without `total`. Counting the matches of a period again for each page of a download would take quadratic time. */
  listAnomaliesWithoutTotal: (filter: AnomalyFilter & PageRequest): AnomalyPageResult => readAnomalyPage(db, filter, trusted),
  /** Lists one room's anomalies in primary key order. The cost of a page does not depend on how many anomalies the room has. */
  scanRoomAnomalies: (roomId: string, page: PageRequest): PageResult<Anomaly> =>
    readPage<Anomaly>(db, page, {
      table: 'anomalies',
      where: [['room_id = ?', roomId], ...excludeTrusted(trusted)],
      order: ['event_id', 'kind'],
      packers,
      descending: false,
    }),
})
