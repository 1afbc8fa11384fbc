/** Adds each broadcast's duration and audience statistics to the summary totals. */
import { overlapsAnyInterval } from '#room'
import type { BroadcastColumns } from '../broadcast-columns.js'
import { addWarnings } from './add-warnings.js'
import {
  findTimeBucket,
  forEachTimeBucket,
  getOpenPeriods,
  isGroupedByOwner,
  isLongEnough,
  matchesOwnerFilter,
  matchesRoomAndEnding,
  type TotalsQuery,
} from './totals-query.js'
import { totalsFieldOffsets, totalsRowWidth, type TotalsTable } from './totals-table.js'

const vendorStatistics = ['viewers', 'giftsSent', 'giftCoins', 'giftSenders', 'likes'] as const

/**
 * The fast path, which covers nearly all broadcasts. Adds each broadcast of the batch that fits in one time bucket and does
 * not have to be split by owner. Keep the loop small, because V8 compiles a small loop to faster code.
 * @returns The remaining broadcasts, which must be added with `addSplitBroadcast`.
 */
const addSimpleBroadcasts = (
  columns: BroadcastColumns['columns'],
  query: TotalsQuery,
  table: TotalsTable,
  batch: Uint32Array,
): readonly number[] => {
  const { by, owners, idleCause, starts, ends, mergedGaps } = query
  const { [query.groupColumn]: group, leader, isShared, from, to, earliest, latest, cause, isUncertain, hasTotals, hasOnAir } = columns
  const { viewers, giftsSent, giftCoins, giftSenders, likes, hasOnAirWarnings, hasSeveralOwners } = columns
  const [rangeStart, rangeEnd] = [starts[0]!, ends.at(-1)!]
  const isByOwner = isGroupedByOwner(by) || owners !== undefined
  const remaining: number[] = []
  let bucket = 0
  for (const broadcast of batch) {
    const latestEnd = latest[broadcast]!
    if (latestEnd < rangeStart || earliest[broadcast]! > rangeEnd || !matchesRoomAndEnding(columns, query, broadcast)) {
      continue
    }
    if (
      isUncertain[broadcast] === 1 ||
      hasOnAirWarnings[broadcast] === 1 ||
      overlapsAnyInterval(mergedGaps, earliest[broadcast]!, latestEnd)
    ) {
      remaining.push(broadcast)
      continue
    }
    const splitsByOwner = isByOwner && isShared[broadcast] === 1
    if (!isLongEnough(columns, query, broadcast) || (!splitsByOwner && !matchesOwnerFilter(query, leader[broadcast]!))) {
      continue
    }
    // Consecutive broadcasts usually fall in the same time bucket, so search only if this broadcast is outside the current bucket.
    if (!(latestEnd >= starts[bucket]! && latestEnd < ends[bucket]!)) {
      bucket = findTimeBucket(latestEnd, starts)
    }
    const endsInsideBucket = latestEnd > starts[bucket]! && latestEnd < ends[bucket]!
    const fitsOneBucket = endsInsideBucket && from[broadcast]! >= starts[bucket]! && to[broadcast]! <= latestEnd
    if (!fitsOneBucket || splitsByOwner) {
      remaining.push(broadcast)
      continue
    }
    const rowStart = totalsRowWidth * table.useRow(bucket, group[broadcast]!, leader[broadcast]!)
    const totals = table.values
    totals[rowStart + totalsFieldOffsets.ms]! += to[broadcast]! - from[broadcast]!
    totals[rowStart + totalsFieldOffsets.broadcasts]! += 1
    totals[rowStart + totalsFieldOffsets.withIdleTime]! += Number(cause[broadcast] === idleCause)
    totals[rowStart + totalsFieldOffsets.withSeveralOwners]! += hasSeveralOwners[broadcast]!
    totals[rowStart + totalsFieldOffsets.withoutOnAir]! += 1 - hasOnAir[broadcast]!
    totals[rowStart + totalsFieldOffsets.withoutStatistics]! += 1 - hasTotals[broadcast]!
    totals[rowStart + totalsFieldOffsets.viewers]! += viewers[broadcast]! || 0
    totals[rowStart + totalsFieldOffsets.giftsSent]! += giftsSent[broadcast]! || 0
    totals[rowStart + totalsFieldOffsets.giftCoins]! += giftCoins[broadcast]! || 0
    totals[rowStart + totalsFieldOffsets.giftSenders]! += giftSenders[broadcast]! || 0
    totals[rowStart + totalsFieldOffsets.likes]! += likes[broadcast]! || 0
  }
  return remaining
}

/** The slow path: adds one broadcast that may be live, span several buckets, or have several owners or warnings. */
const addSplitBroadcast = (broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, broadcast: number): void => {
  const { idleCause } = query
  const { [query.groupColumn]: group, to, cause, hasOnAir, hasSeveralOwners } = broadcasts.columns
  for (const period of getOpenPeriods(broadcasts, query, broadcast)) {
    if (!matchesOwnerFilter(query, period.account)) {
      continue
    }
    forEachTimeBucket(query, period, (bucket, since, until) => {
      const row = table.useRow(bucket, group[broadcast]!, period.account)
      table.add(row, totalsFieldOffsets.ms, until - since)
      // An account can be the owner more than once during a broadcast. Count the broadcast only once for that account.
      if (table.get(row, totalsFieldOffsets.last) === broadcast + 1) {
        return
      }
      table.set(row, totalsFieldOffsets.last, broadcast + 1)
      table.add(row, totalsFieldOffsets.broadcasts, 1)
      table.add(row, totalsFieldOffsets.withIdleTime, Number(cause[broadcast] === idleCause))
      table.add(row, totalsFieldOffsets.withSeveralOwners, hasSeveralOwners[broadcast]!)
      table.add(row, totalsFieldOffsets.withoutOnAir, 1 - hasOnAir[broadcast]!)
      table.add(row, totalsFieldOffsets.stillOpen, Number(Number.isNaN(to[broadcast])))
    })
  }
  addStatistics(broadcasts, query, table, broadcast)
}

/**
 * Credits the vendor's statistics to the account that owned the room the longest. They are added to the time bucket in which the broadcast
 * ended. A broadcast that ends exactly at midnight counts toward the previous day. The broadcast list uses the same rule for
 * `totalsInRange`.
 */
const addStatistics = ({ columns }: BroadcastColumns, query: TotalsQuery, table: TotalsTable, broadcast: number): void => {
  const { starts, ends } = query
  // `latestEnd` is NaN while the broadcast is live, so both comparisons fail.
  const latestEnd = columns.latest[broadcast]!
  const endsInRange = latestEnd > starts[0]! && latestEnd <= ends.at(-1)!
  const longestOwner = columns.leader[broadcast]!
  if (!endsInRange || !matchesOwnerFilter(query, longestOwner)) {
    return
  }
  const row = table.useRow(findTimeBucket(latestEnd - 1, starts), columns[query.groupColumn][broadcast]!, longestOwner)
  table.add(row, totalsFieldOffsets.withoutStatistics, 1 - columns.hasTotals[broadcast]!)
  for (const name of vendorStatistics) {
    table.add(row, totalsFieldOffsets[name], columns[name][broadcast]! || 0)
  }
}

/** Adds a batch of broadcasts to the matching rows of the table. */
export const addBroadcastsToTotals = (broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, batch: Uint32Array): void => {
  for (const broadcast of addSimpleBroadcasts(broadcasts.columns, query, table, batch)) {
    if (isLongEnough(broadcasts.columns, query, broadcast)) {
      addSplitBroadcast(broadcasts, query, table, broadcast)
    }
    addWarnings(broadcasts, query, table, broadcast)
  }
}
