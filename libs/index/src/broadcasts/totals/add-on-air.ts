/** Adds the time that accounts spent on air to the summary totals. */
import { mergeIntervals } from '#room'
import type { BroadcastColumns } from '../broadcast-columns.js'
import {
  forEachTimeBucket,
  getEndOrNow,
  getOwnerPeriods,
  isGroupedByOwner,
  matchesBroadcastFilters,
  matchesOwnerFilter,
  type TotalsQuery,
} from './totals-query.js'
import { totalsFieldOffsets, type TotalsTable } from './totals-table.js'

/** Adds the on-air periods of a batch of broadcasts to the totals. */
export const addOnAirTimeToTotals = (broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, batch: Uint32Array): void => {
  const { columns } = broadcasts
  const addBroadcast = isGroupedByOwner(query.by) ? addAccountRows : addBroadcastOnAirTime
  const rangeStart = query.starts[0]!
  for (const broadcast of batch) {
    const endedBeforeRange = columns.latest[broadcast]! < rangeStart
    if (columns.hasOnAir[broadcast] === 1 && !endedBeforeRange && matchesBroadcastFilters(columns, query, broadcast)) {
      addBroadcast(broadcasts, query, table, broadcast)
    }
  }
}

/**
 * Creates a row for every account that was on air, even if it never owned a room. The durations are filled in by a second pass, because an
 * account's periods in different rooms can overlap.
 */
const addAccountRows = ({ columns, onAirOf }: BroadcastColumns, query: TotalsQuery, table: TotalsTable, broadcast: number): void => {
  for (const period of onAirOf(broadcast)) {
    if (matchesOwnerFilter(query, period.account)) {
      forEachTimeBucket(query, period, (bucket) => table.useRow(bucket, columns[query.groupColumn][broadcast]!, period.account))
    }
  }
}

/** Adds the time during which at least one account was on air. A period without any certain time does not create a row. */
const addBroadcastOnAirTime = (broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, broadcast: number): void => {
  const { columns, onAirOf } = broadcasts
  if (query.owners && !getOwnerPeriods(broadcasts, broadcast).some(({ account }) => matchesOwnerFilter(query, account))) {
    return
  }
  const intervals = onAirOf(broadcast).map(({ from, to }) => ({ from, to: getEndOrNow(from, to, query.now) }))
  for (const interval of mergeIntervals(intervals.filter(({ from, to }) => from < to))) {
    forEachTimeBucket(query, interval, (bucket, since, until) => {
      const row = table.useRow(bucket, columns[query.groupColumn][broadcast]!, columns.leader[broadcast]!)
      table.add(row, totalsFieldOffsets.onAirMs, until - since)
    })
  }
}
