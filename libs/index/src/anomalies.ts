import type { DatabaseSync } from 'node:sqlite'
import type { Anomaly, AnomalyKind } from '#room'
import { readPage, optionalCondition, type SqlCondition, type Page, type PageRequest } from './paging.js'

export interface AnomalyFilter {
  /** One of these. */
  readonly kinds?: readonly string[] | undefined
  readonly roomId?: string | undefined
  /** Whether somebody has written down a look at it. */
  readonly reviewed?: boolean | undefined
  /** Known then or later: see `knownAt`. RFC 3339 UTC with milliseconds. */
  readonly since?: string | undefined
}

export interface AnomaliesPage extends Page<Anomaly> {
  /** How many there are of each kind, on all pages together. */
  readonly total: { readonly [Kind in AnomalyKind]?: number }
}

export const anomalyConditions = ({ kinds, roomId, reviewed, since }: AnomalyFilter): readonly SqlCondition[] => [
  ...(kinds ? [[`kind IN (${kinds.map(() => '?').join()})`, ...kinds] as const] : []),
  ...optionalCondition(roomId, 'room_id = ?'),
  // Written out, not bound: only so does SQLite see that the index of reviewed ones will do.
  ...(reviewed === undefined ? [] : [[`is_reviewed = ${Number(reviewed)}`] as const]),
  ...optionalCondition(since, 'known_at >= ?'),
]

/** The newest first. */
export const anomalyOrder = { order: ['known_at', 'occurred_at', 'room_id', 'event_id', 'kind'], descending: true } as const

/** There may be a million: unless a room or a time is given, they were counted as they were written. */
export const anomalyTotalsSql = (filter: AnomalyFilter): string => {
  const isCounted = filter.roomId === undefined && filter.since === undefined
  const where = anomalyConditions(filter).map(([sql]) => `AND ${sql}`)
  return `SELECT kind, ${isCounted ? 'sum(count)' : 'count(*)'} AS total FROM ${isCounted ? 'anomaly_counts' : 'anomalies'}
    WHERE true ${where.join(' ')} GROUP BY +kind HAVING total > 0`
}

/** Lists what an auditor should look at. */
export const createAnomalyReader = (db: DatabaseSync) => ({
  listAnomalies: (filter: AnomalyFilter & PageRequest): AnomaliesPage | { readonly refused: 'bad-cursor' } => {
    const where = anomalyConditions(filter)
    const page = readPage<Anomaly>(db, filter, { table: 'anomalies', where, ...anomalyOrder })
    if ('refused' in page) {
      return page
    }
    const totals = db.prepare(anomalyTotalsSql(filter)).all(...where.flatMap(([, ...values]) => values))
    return { ...page, total: Object.fromEntries(totals.map(({ kind, total }) => [kind, total])) }
  },
})
