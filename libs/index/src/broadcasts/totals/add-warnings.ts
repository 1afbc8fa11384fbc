/** Counts the reasons to doubt a broadcast in the rows of the summary that it concerns. */
import { overlapsAnyInterval } from '#room'
import type { AccountPeriod, BroadcastColumns } from '../broadcast-columns.js'
import { forEachTimeBucket, getOpenPeriods, isGroupedByOwner, isLongEnough, matchesOwnerFilter, type TotalsQuery } from './totals-query.js'
import { totalsFieldOffsets, type TotalsTable } from './totals-table.js'

export const addWarnings = (broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, broadcast: number): void => {
  const { columns, onAirOf } = broadcasts
  const [earliestStart, latestEnd] = [columns.earliest[broadcast]!, columns.latest[broadcast]!]
  const [knownStart, knownEnd] = [columns.from[broadcast]!, columns.to[broadcast]!]
  const isCounted = isLongEnough(columns, query, broadcast)
  const mayHaveContinued = latestEnd > knownEnd
  // A broadcast that seems too short for `minSeconds` may have been long enough, unless its start and end were both reported.
  const isUncertain = isCounted ? columns.isUncertain[broadcast] === 1 : earliestStart !== knownStart || mayHaveContinued
  const hasOnAirWarnings = isCounted && columns.hasOnAirWarnings[broadcast] === 1
  const overlapsGap = isCounted && overlapsAnyInterval(query.mergedGaps, earliestStart, latestEnd)
  if (!isUncertain && !hasOnAirWarnings && !overlapsGap) {
    return
  }

  const countOncePerRow = (field: number, markedPeriods: readonly AccountPeriod[]): void => {
    const rows = new Set<number>()
    for (const period of markedPeriods.filter(({ account }) => matchesOwnerFilter(query, account))) {
      forEachTimeBucket(query, period, (bucket) => rows.add(table.useRow(bucket, columns[query.groupColumn][broadcast]!, period.account)))
    }
    for (const row of rows) {
      table.add(row, field, 1)
    }
  }
  // A co-host's time on air is as doubtful as the owner's.
  const periods = [...getOpenPeriods(broadcasts, query, broadcast), ...(isGroupedByOwner(query.by) ? onAirOf(broadcast) : [])]
  if (hasOnAirWarnings) {
    countOncePerRow(totalsFieldOffsets.withOnAirWarnings, periods)
  }
  if (overlapsGap) {
    countOncePerRow(totalsFieldOffsets.withGaps, periods)
  }
  if (isUncertain) {
    // The accounts that were still there when the room was last seen may also have lost time on the day of its latest possible end.
    const cutPeriods = mayHaveContinued ? periods.filter(({ to }) => to >= knownEnd) : []
    const lastMoments = cutPeriods.map(({ account }) => ({ account, from: latestEnd - 1, to: latestEnd }))
    countOncePerRow(totalsFieldOffsets.uncertain, [...periods, ...lastMoments])
  }
}
