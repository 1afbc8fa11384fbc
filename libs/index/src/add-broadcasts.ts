import type { BroadcastColumns } from './broadcast-columns.js'

export type TotalsGrouping = 'owner' | 'room' | 'day'

/** The sums of one key, side by side in memory. `last`: the broadcast counted last, from 1. */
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
  last: 9,
  isNamed: 10,
} as const
export const totalsRowWidth = 11
const totals = ['viewers', 'giftsSent', 'giftCoins', 'giftSenders', 'likes'] as const

/** The grouping and the filters of a sum. Texts are given by their numbers. */
export interface TotalsQuery {
  readonly by: TotalsGrouping
  readonly owner: number | undefined
  readonly roomId: number | undefined
  readonly now: number
  /** Of the stretches. Numbers in objects are slow to get at. */
  readonly starts: Float64Array
  readonly ends: Float64Array
}

/**
 * Adds up the broadcasts from the first to the one before `behind` that lie in one stretch and have one owner: nearly all. A loop
 * with little in it is compiled to faster code.
 *
 * @returns the others
 */
const addWhole = (columns: BroadcastColumns['columns'], question: TotalsQuery, sums: Float64Array, first: number, behind: number) => {
  const { by, owner, roomId, starts, ends } = question
  const { life, room, leader, isShared, from, to, latest, isUncertain, hasTotals } = columns
  const { viewers, giftsSent, giftCoins, giftSenders, likes } = columns
  const [begin, end] = [starts[0]!, ends.at(-1)!]
  const isByOwner = by === 'owner' || owner !== undefined
  const others: number[] = []
  let place = 0
  for (let broadcast = first; broadcast < behind; broadcast += 1) {
    const last = latest[broadcast]!
    if (life[broadcast] === 0 || last < begin || from[broadcast]! >= end) {
      continue
    }
    if (roomId !== undefined && room[broadcast] !== roomId) {
      continue
    }
    const isParted = isByOwner && isShared[broadcast] === 1
    if (owner !== undefined && leader[broadcast] !== owner && !isParted) {
      continue
    }
    // Mostly that of the broadcast before.
    if (!(last >= starts[place]! && last < ends[place]!)) {
      place = placeOf(last, starts)
    }
    const isWhole = from[broadcast]! >= starts[place]! && to[broadcast]! <= last && last < ends[place]!
    if (!isWhole || isParted) {
      others.push(broadcast)
      continue
    }
    const sum = totalsRowWidth * (by === 'day' ? place : by === 'room' ? room[broadcast]! : leader[broadcast]!)
    sums[sum + totalsOffsets.isNamed] = 1
    sums[sum + totalsOffsets.ms]! += to[broadcast]! - from[broadcast]!
    sums[sum + totalsOffsets.broadcasts]! += 1
    sums[sum + totalsOffsets.uncertain]! += isUncertain[broadcast]!
    sums[sum + totalsOffsets.withoutStatistics]! += 1 - hasTotals[broadcast]!
    sums[sum + totalsOffsets.viewers]! += viewers[broadcast]! || 0
    sums[sum + totalsOffsets.giftsSent]! += giftsSent[broadcast]! || 0
    sums[sum + totalsOffsets.giftCoins]! += giftCoins[broadcast]! || 0
    sums[sum + totalsOffsets.giftSenders]! += giftSenders[broadcast]! || 0
    sums[sum + totalsOffsets.likes]! += likes[broadcast]! || 0
  }
  return others
}

/** Adds up one broadcast, whatever its times and owners are. */
const addParts = ({ columns, ownersOf }: BroadcastColumns, question: TotalsQuery, sums: Float64Array, broadcast: number): void => {
  const { by, owner, now, starts, ends } = question
  const { room, leader, isShared, from, to, latest, isUncertain, hasTotals } = columns
  const [begin, end] = [starts[0]!, ends.at(-1)!]
  const sumOf = (place: number, account: number): number => {
    const sum = totalsRowWidth * (by === 'day' ? place : by === 'room' ? room[broadcast]! : account)
    sums[sum + totalsOffsets.isNamed] = 1
    return sum
  }
  const all = { account: leader[broadcast]!, from: from[broadcast]!, to: to[broadcast]! }
  const isParted = (by === 'owner' || owner !== undefined) && isShared[broadcast] === 1
  for (const { account, from: since, to: known } of isParted ? ownersOf(broadcast)! : [all]) {
    const until = Number.isNaN(known) ? Math.max(now, since) : known
    if (since >= end || (until <= begin && since < begin) || (owner !== undefined && account !== owner)) {
      continue
    }
    for (let each = placeOf(since, starts); each < starts.length && starts[each]! < Math.max(until, since + 1); each += 1) {
      const sum = sumOf(each, account)
      sums[sum + totalsOffsets.ms]! += Math.min(until, ends[each]!) - Math.max(since, starts[each]!)
      // An owner may have had it twice.
      if (sums[sum + totalsOffsets.last] === broadcast + 1) {
        continue
      }
      sums[sum + totalsOffsets.last] = broadcast + 1
      sums[sum + totalsOffsets.broadcasts]! += 1
      sums[sum + totalsOffsets.uncertain]! += isUncertain[broadcast]!
    }
  }

  const last = latest[broadcast]!
  if (!(last < end) || (owner !== undefined && all.account !== owner)) {
    return
  }
  const sum = sumOf(placeOf(last, starts), all.account)
  sums[sum + totalsOffsets.withoutStatistics]! += 1 - hasTotals[broadcast]!
  for (const name of totals) {
    sums[sum + totalsOffsets[name]]! += columns[name][broadcast]! || 0
  }
}

/** Adds up the broadcasts from the first to the one before `behind`, each in the sums that its time and its totals belong to. */
export const addBroadcasts = (
  broadcasts: BroadcastColumns,
  question: TotalsQuery,
  sums: Float64Array,
  first: number,
  behind: number,
): void => {
  for (const other of addWhole(broadcasts.columns, question, sums, first, behind)) {
    addParts(broadcasts, question, sums, other)
  }
}

/** Of the last stretch that begins no later, or of the first one. */
const placeOf = (time: number, starts: Float64Array): number => {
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
