/** Adds each broadcast's duration and audience statistics to the summary totals. */
import type { BroadcastColumns } from '../broadcast-columns.js'
import {
  findTimeBucket,
  forEachTimeBucket,
  getOwnerPeriods,
  isGroupedByOwner,
  matchesBroadcastFilters,
  type TotalsQuery,
} from './totals-query.js'
import { totalsFieldOffsets, totalsRowWidth, type TotalsTable } from './totals-table.js'

const vendorStatistics = ['viewers', 'giftsSent', 'giftCoins', 'giftSenders', 'likes'] as const

/**
 * The fast path, which covers nearly all broadcasts. Adds each broadcast in `[startIndex, endIndex)` that fits in one time bucket and does
 * not have to be split by owner. Keep the loop small, because V8 compiles a small loop to faster code.
 * @returns The remaining broadcasts, which must be added with `addSplitBroadcast`.
 */
const addSimpleBroadcasts = (
  columns: BroadcastColumns['columns'],
  query: TotalsQuery,
  totals: Float64Array,
  startIndex: number,
  endIndex: number,
): readonly number[] => {
  const { by, owner, idleCause, starts, ends } = query
  const { room, leader, isShared, from, to, latest, cause, isUncertain, hasTotals, hasOnAir } = columns
  const { viewers, giftsSent, giftCoins, giftSenders, likes } = columns
  const [rangeStart, rangeEnd] = [starts[0]!, ends.at(-1)!]
  const isByOwner = isGroupedByOwner(by) || owner !== undefined
  const remaining: number[] = []
  let bucket = 0
  for (let broadcast = startIndex; broadcast < endIndex; broadcast += 1) {
    const latestEnd = latest[broadcast]!
    if (latestEnd < rangeStart || from[broadcast]! > rangeEnd || !matchesBroadcastFilters(columns, query, broadcast)) {
      continue
    }
    const splitsByOwner = isByOwner && isShared[broadcast] === 1
    if (owner !== undefined && leader[broadcast] !== owner && !splitsByOwner) {
      continue
    }
    // Consecutive broadcasts usually fall in the same time bucket, so search only if this broadcast is outside the current bucket.
    if (!(latestEnd >= starts[bucket]! && latestEnd < ends[bucket]!)) {
      bucket = findTimeBucket(latestEnd, starts)
    }
    const endsInsideBucket = latestEnd > starts[bucket]! && latestEnd < ends[bucket]!
    const fitsOneBucket = endsInsideBucket && from[broadcast]! >= starts[bucket]! && to[broadcast]! <= latestEnd
    if (!fitsOneBucket || splitsByOwner || by === 'owner-day') {
      remaining.push(broadcast)
      continue
    }
    const rowStart = totalsRowWidth * (by === 'day' ? bucket : by === 'room' ? room[broadcast]! : leader[broadcast]!)
    totals[rowStart + totalsFieldOffsets.isUsed] = 1
    totals[rowStart + totalsFieldOffsets.ms]! += to[broadcast]! - from[broadcast]!
    totals[rowStart + totalsFieldOffsets.broadcasts]! += 1
    totals[rowStart + totalsFieldOffsets.uncertain]! += isUncertain[broadcast]!
    totals[rowStart + totalsFieldOffsets.withIdleTime]! += Number(cause[broadcast] === idleCause)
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

/** The slow path: adds one broadcast that may span several buckets or have several owners. */
const addSplitBroadcast = (broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, broadcast: number): void => {
  const { by, owner, idleCause } = query
  const { room, leader, from, to, cause, isUncertain, hasOnAir } = broadcasts.columns
  const splitsByOwner = isGroupedByOwner(by) || owner !== undefined
  const wholeBroadcast = { account: leader[broadcast]!, from: from[broadcast]!, to: to[broadcast]! }
  for (const period of splitsByOwner ? getOwnerPeriods(broadcasts, broadcast) : [wholeBroadcast]) {
    if (owner !== undefined && period.account !== owner) {
      continue
    }
    forEachTimeBucket(query, period, (bucket, since, until) => {
      const row = table.useRow(bucket, room[broadcast]!, period.account)
      table.add(row, totalsFieldOffsets.ms, until - since)
      // An account can be the owner more than once during a broadcast. Count the broadcast only once for that account.
      if (table.get(row, totalsFieldOffsets.last) === broadcast + 1) {
        return
      }
      table.set(row, totalsFieldOffsets.last, broadcast + 1)
      table.add(row, totalsFieldOffsets.broadcasts, 1)
      table.add(row, totalsFieldOffsets.uncertain, isUncertain[broadcast]!)
      table.add(row, totalsFieldOffsets.withIdleTime, Number(cause[broadcast] === idleCause))
      table.add(row, totalsFieldOffsets.withoutOnAir, 1 - hasOnAir[broadcast]!)
    })
  }
  addStatistics(broadcasts, query, table, broadcast)
}

/**
 * Credits the vendor's statistics to the account that owned the room the longest. They are added to the time bucket in which the broadcast
 * ended. A broadcast that ends exactly at midnight counts toward the previous day. The broadcast list uses the same rule for
 * `totalsInRange`.
 */
const addStatistics = (
  { columns }: BroadcastColumns,
  { owner, starts, ends }: TotalsQuery,
  table: TotalsTable,
  broadcast: number,
): void => {
  // `latestEnd` is NaN while the broadcast is live, so both comparisons fail.
  const latestEnd = columns.latest[broadcast]!
  const endsInRange = latestEnd > starts[0]! && latestEnd <= ends.at(-1)!
  const longestOwner = columns.leader[broadcast]!
  if (!endsInRange || (owner !== undefined && longestOwner !== owner)) {
    return
  }
  const row = table.useRow(findTimeBucket(latestEnd - 1, starts), columns.room[broadcast]!, longestOwner)
  table.add(row, totalsFieldOffsets.withoutStatistics, 1 - columns.hasTotals[broadcast]!)
  for (const name of vendorStatistics) {
    table.add(row, totalsFieldOffsets[name], columns[name][broadcast]! || 0)
  }
}

/** Adds the broadcasts in `[startIndex, endIndex)` to the matching rows of the table. */
export const addBroadcastsToTotals = (
  broadcasts: BroadcastColumns,
  query: TotalsQuery,
  table: TotalsTable,
  startIndex: number,
  endIndex: number,
): void => {
  if (query.by !== 'owner-day') {
    // The fast path writes directly to the table's array, so allocate every row that it might need in advance.
    table.reserve(query.by === 'day' ? query.starts.length : broadcasts.strings.length)
  }
  for (const broadcast of addSimpleBroadcasts(broadcasts.columns, query, table.values, startIndex, endIndex)) {
    addSplitBroadcast(broadcasts, query, table, broadcast)
  }
}
