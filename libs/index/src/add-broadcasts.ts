import type { BroadcastColumns } from './broadcast-columns.js'

export type TotalsGrouping = 'owner' | 'room' | 'day'

/** The offset of each field in a row of totals. The rows are stored next to each other in one `Float64Array`, one row per key. */
export const totalsOffsets = {
  ms: 0,
  broadcasts: 1,
  viewers: 2,
  giftsSent: 3,
  giftCoins: 4,
  giftSenders: 5,
  likes: 6,
  withoutStatistics: 7,
  uncertain: 8,
  /** The index of the most recently counted broadcast, plus 1. Prevents counting a broadcast twice. */
  last: 9,
  /** 1 if any broadcast has contributed to the row. */
  isUsed: 10,
} as const
export const totalsRowWidth = 11
const vendorStatistics = ['viewers', 'giftsSent', 'giftCoins', 'giftSenders', 'likes'] as const

/** The grouping and filters of a totals query. `owner` and `roomId` are the IDs of interned strings (see `BroadcastColumns`). */
export interface TotalsQuery {
  readonly by: TotalsGrouping
  readonly owner: number | undefined
  readonly roomId: number | undefined
  readonly now: number
  /** The bounds of the time buckets. They are in typed arrays because reading numbers from objects is slow. */
  readonly starts: Float64Array
  readonly ends: Float64Array
}

/**
 * The fast path, which covers nearly all broadcasts. Adds each broadcast in `[startIndex, endIndex)` that fits in one time bucket and does
 * not have to be split by owner. Keep the loop small, because V8 compiles a small loop to faster code.
 * @returns the broadcasts that need `addSplitBroadcast`
 */
const addSimpleBroadcasts = (
  columns: BroadcastColumns['columns'],
  query: TotalsQuery,
  totals: Float64Array,
  startIndex: number,
  endIndex: number,
) => {
  const { by, owner, roomId, starts, ends } = query
  const { life, room, leader, isShared, from, to, latest, isUncertain, hasTotals } = columns
  const { viewers, giftsSent, giftCoins, giftSenders, likes } = columns
  const [rangeStart, rangeEnd] = [starts[0]!, ends.at(-1)!]
  const isByOwner = by === 'owner' || owner !== undefined
  const remaining: number[] = []
  let bucket = 0
  for (let broadcast = startIndex; broadcast < endIndex; broadcast += 1) {
    const latestEnd = latest[broadcast]!
    if (life[broadcast] === 0 || latestEnd < rangeStart || from[broadcast]! >= rangeEnd) {
      continue
    }
    if (roomId !== undefined && room[broadcast] !== roomId) {
      continue
    }
    const splitsByOwner = isByOwner && isShared[broadcast] === 1
    if (owner !== undefined && leader[broadcast] !== owner && !splitsByOwner) {
      continue
    }
    // Consecutive broadcasts usually fall in the same time bucket, so search only if this broadcast is outside the current bucket.
    if (!(latestEnd >= starts[bucket]! && latestEnd < ends[bucket]!)) {
      bucket = findBucket(latestEnd, starts)
    }
    const fitsOneBucket = from[broadcast]! >= starts[bucket]! && to[broadcast]! <= latestEnd && latestEnd < ends[bucket]!
    if (!fitsOneBucket || splitsByOwner) {
      remaining.push(broadcast)
      continue
    }
    const rowStart = totalsRowWidth * (by === 'day' ? bucket : by === 'room' ? room[broadcast]! : leader[broadcast]!)
    totals[rowStart + totalsOffsets.isUsed] = 1
    totals[rowStart + totalsOffsets.ms]! += to[broadcast]! - from[broadcast]!
    totals[rowStart + totalsOffsets.broadcasts]! += 1
    totals[rowStart + totalsOffsets.uncertain]! += isUncertain[broadcast]!
    totals[rowStart + totalsOffsets.withoutStatistics]! += 1 - hasTotals[broadcast]!
    totals[rowStart + totalsOffsets.viewers]! += viewers[broadcast]! || 0
    totals[rowStart + totalsOffsets.giftsSent]! += giftsSent[broadcast]! || 0
    totals[rowStart + totalsOffsets.giftCoins]! += giftCoins[broadcast]! || 0
    totals[rowStart + totalsOffsets.giftSenders]! += giftSenders[broadcast]! || 0
    totals[rowStart + totalsOffsets.likes]! += likes[broadcast]! || 0
  }
  return remaining
}

/** The slow path: adds one broadcast that may span several buckets or have several owners. */
const addSplitBroadcast = ({ columns, ownersOf }: BroadcastColumns, query: TotalsQuery, totals: Float64Array, broadcast: number): void => {
  const { by, owner, now, starts, ends } = query
  const { room, leader, isShared, from, to, latest, isUncertain, hasTotals } = columns
  const [rangeStart, rangeEnd] = [starts[0]!, ends.at(-1)!]
  const useRow = (bucket: number, account: number): number => {
    const rowStart = totalsRowWidth * (by === 'day' ? bucket : by === 'room' ? room[broadcast]! : account)
    totals[rowStart + totalsOffsets.isUsed] = 1
    return rowStart
  }
  const wholeBroadcast = { account: leader[broadcast]!, from: from[broadcast]!, to: to[broadcast]! }
  const splitsByOwner = (by === 'owner' || owner !== undefined) && isShared[broadcast] === 1
  for (const { account, from: since, to: knownEnd } of splitsByOwner ? ownersOf(broadcast)! : [wholeBroadcast]) {
    const until = Number.isNaN(knownEnd) ? Math.max(now, since) : knownEnd
    if (since >= rangeEnd || (until <= rangeStart && since < rangeStart) || (owner !== undefined && account !== owner)) {
      continue
    }
    for (let bucket = findBucket(since, starts); bucket < starts.length && starts[bucket]! < Math.max(until, since + 1); bucket += 1) {
      const rowStart = useRow(bucket, account)
      totals[rowStart + totalsOffsets.ms]! += Math.min(until, ends[bucket]!) - Math.max(since, starts[bucket]!)
      // An account can own the same broadcast twice. Count the broadcast only once.
      if (totals[rowStart + totalsOffsets.last] === broadcast + 1) {
        continue
      }
      totals[rowStart + totalsOffsets.last] = broadcast + 1
      totals[rowStart + totalsOffsets.broadcasts]! += 1
      totals[rowStart + totalsOffsets.uncertain]! += isUncertain[broadcast]!
    }
  }

  // The vendor's statistics are added to the time bucket in which the broadcast ended. `latestEnd` is NaN while the broadcast is live.
  const latestEnd = latest[broadcast]!
  if (!(latestEnd < rangeEnd) || (owner !== undefined && wholeBroadcast.account !== owner)) {
    return
  }
  const rowStart = useRow(findBucket(latestEnd, starts), wholeBroadcast.account)
  totals[rowStart + totalsOffsets.withoutStatistics]! += 1 - hasTotals[broadcast]!
  for (const name of vendorStatistics) {
    totals[rowStart + totalsOffsets[name]]! += columns[name][broadcast]! || 0
  }
}

/** Adds the duration and statistics of the broadcasts in `[startIndex, endIndex)` to the matching rows of `totals`. */
export const addBroadcastsToTotals = (
  broadcasts: BroadcastColumns,
  query: TotalsQuery,
  totals: Float64Array,
  startIndex: number,
  endIndex: number,
): void => {
  for (const broadcast of addSimpleBroadcasts(broadcasts.columns, query, totals, startIndex, endIndex)) {
    addSplitBroadcast(broadcasts, query, totals, broadcast)
  }
}

/** Returns the index of the last bucket that starts at or before `time`, or 0 if there is none. */
const findBucket = (time: number, starts: Float64Array): number => {
  let [low, high] = [0, starts.length]
  while (high - low > 1) {
    const middle = (low + high) >> 1
    if (starts[middle]! <= time) {
      low = middle
    } else {
      high = middle
    }
  }
  return low
}
