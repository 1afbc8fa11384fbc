import { addBroadcasts, totalsOffsets, totalsRowWidth, type TotalsGrouping } from './add-broadcasts.js'
import type { BroadcastColumns } from './broadcast-columns.js'
import { createTopK } from './top-k.js'

/** A stretch of time that figures are summed for, in Unix milliseconds: `[from, to)`. */
export interface TimeBucket {
  readonly key: string
  readonly from: number
  readonly to: number
}

/**
 * The totals of some broadcasts.
 * @schemaName BroadcastSum
 */
export interface BroadcastTotals {
  /** The account, the room id or the day; `null`: time of which nobody knows the owner. */
  readonly key: string | null
  readonly broadcasts: number
  /** The certain part of their time. @fraction */
  readonly seconds: number
  readonly viewers: number
  readonly giftsSent: number
  readonly giftCoins: number
  readonly giftSenders: number
  readonly likes: number
  /** Of those that ended: so many without totals of the vendor. */
  readonly withoutStatistics: number
  /** So many of which a time or an owner is only known within bounds. */
  readonly uncertain: number
}

export interface TotalsFilter {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  /** Sums at the beginning that are left out. */
  readonly skip?: number
  /** Default: all. */
  readonly limit?: number
}

const counts = Object.keys(totalsOffsets).slice(1, totalsOffsets.last) as readonly Exclude<keyof BroadcastTotals, 'key' | 'seconds'>[]

/** Broadcasts that are added up in about 20 ms. */
const addedAtOnce = 250_000

/** Rooms and accounts that may be heard of for the first time meanwhile. */
const newNames = 10_000

/** A sum that grows bit by bit, since all else waits meanwhile. What changes before its end counts as it is when its turn comes. */
export interface TotalsAccumulator {
  /** @returns whether there is more */
  addNextBatch(): boolean
  /** The sums, once all is added. */
  finish(): readonly BroadcastTotals[]
}

/** See `sumBroadcasts`. */
export const createTotalsCalculator = (broadcasts: BroadcastColumns) => {
  const { texts, numberOf, size } = broadcasts
  // Kept for the next one: the garbage collector stops everything for memory of this size.
  let kept: Float64Array = new Float64Array()
  const takeEmpty = (keys: number): Float64Array => {
    const length = totalsRowWidth * (keys + newNames)
    const taken = kept.length < length ? new Float64Array(2 * length) : kept.fill(0, 0, length)
    kept = new Float64Array()
    return taken
  }

  return (
    by: TotalsGrouping,
    over: readonly TimeBucket[],
    now: number,
    { skip = 0, limit = Infinity, ...filter }: TotalsFilter,
  ): TotalsAccumulator => {
    const [owner, roomId] = [filter.owner, filter.roomId].map((text) => (text === undefined ? undefined : (numberOf(text) ?? -1)))
    // By the number of the owner or the room, or the place of the day.
    const lengthNow = (): number => (by === 'day' ? over.length : texts.length)
    const sums = takeEmpty(lengthNow())
    const [starts, ends] = [Float64Array.from(over, (one) => one.from), Float64Array.from(over, (one) => one.to)]
    const question = { by, owner, roomId, now, starts, ends }
    const count = size()
    const nameOf = (key: number): string | null => (by === 'day' ? over[key]!.key : texts[key]!)
    const timeOf = (key: number): number => sums[totalsRowWidth * key + totalsOffsets.ms]!
    const compare = (a: number, b: number): number =>
      by === 'day' ? a - b : timeOf(b) - timeOf(a) || (String(nameOf(a)) < String(nameOf(b)) ? -1 : 1)
    /** The keys of the sums that are asked for. */
    const rank = (): readonly number[] => {
      const first = createTopK(skip + limit, compare)
      let least = -1
      const length = lengthNow()
      for (let key = 0; key < length; key += 1) {
        if (sums[totalsRowWidth * key + totalsOffsets.isNamed] === 0 || sums[totalsRowWidth * key + totalsOffsets.ms]! < least) {
          continue
        }
        const last = first.add(key)
        if (last !== undefined && by !== 'day') {
          least = timeOf(last)
        }
      }
      return first.end().slice(skip)
    }
    const itemOf = (key: number): BroadcastTotals => ({
      key: nameOf(key),
      seconds: timeOf(key) / 1000,
      ...(Object.fromEntries(counts.map((name) => [name, sums[totalsRowWidth * key + totalsOffsets[name]]!])) as Record<
        (typeof counts)[number],
        number
      >),
    })

    let added = 0
    return {
      addNextBatch: () => {
        const first = added
        added = Math.min(count, added + addedAtOnce)
        addBroadcasts(broadcasts, question, sums, first, added)
        return added < count
      },
      finish: () => {
        const ended = rank().map(itemOf)
        kept = sums
        return ended
      },
    }
  }
}
