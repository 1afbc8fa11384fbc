/**
 * A long live broadcast keeps only its recent on-air periods in its own rows. The older ones have ended, and are stored in batches in
 * `settled_on_air`, so that a new event does not rewrite them.
 */
import type { DatabaseSync } from 'node:sqlite'
import { compareOnAirPeriods, type OnAirPeriod, type StoredBroadcast } from '#room'
import { parseViewColumn } from '../common/paging.js'

/** Selects the settled periods of each row of `table`. As a subquery, it sees the same state of the index as that row. */
export const selectSettledPeriodsOf = (table: 'broadcasts' | 'broadcast_figures'): string =>
  `(SELECT group_concat(periods ORDER BY batch) FROM settled_on_air WHERE room_id = ${table}.room_id AND life = ${table}.life)`

/** Parses the result of `selectSettledPeriodsOf`. */
export const parseSettledPeriods = (batches: unknown): readonly OnAirPeriod[] =>
  typeof batches === 'string' ? (JSON.parse(`[${batches}]`) as OnAirPeriod[][]).flat() : []

/** The columns that `parseBroadcast` needs. */
export const broadcastViewColumns = `view, ${selectSettledPeriodsOf('broadcasts')} AS settled`

/** Returns a broadcast with all its on-air periods. */
export const parseBroadcast = (row: Parameters<typeof parseViewColumn>[0]): StoredBroadcast => {
  const broadcast = parseViewColumn<StoredBroadcast>(row)
  const settled = parseSettledPeriods(row['settled'])
  return settled.length > 0
    ? { ...broadcast, onAirPeriods: [...settled, ...broadcast.onAirPeriods!].toSorted(compareOnAirPeriods) }
    : broadcast
}

export const createSettledPeriodsTable = (db: DatabaseSync) => {
  const insertBatch = db.prepare('INSERT INTO settled_on_air (room_id, life, periods) VALUES (?, ?, ?)')
  const selectLastBatch = db.prepare('SELECT max(batch) AS batch FROM settled_on_air WHERE room_id = ? AND life = ?')
  const deleteBatches = db.prepare('DELETE FROM settled_on_air WHERE room_id = ? AND life BETWEEN ? AND ?')
  return {
    /** @returns The number of the batch, which is higher than that of every batch that was ever committed. */
    append: (roomId: string, life: number, periods: readonly OnAirPeriod[]): number =>
      Number(insertBatch.run(roomId, life, JSON.stringify(periods)).lastInsertRowid),
    findLastBatch: (roomId: string, life: number): unknown => selectLastBatch.get(roomId, life)?.['batch'],
    /** @returns True if the lives had a batch. */
    remove: (roomId: string, firstLife: number, lastLife: number): boolean => deleteBatches.run(roomId, firstLife, lastLife).changes > 0,
  }
}
