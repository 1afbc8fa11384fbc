import { addBroadcastsToTotals, totalsOffsets, totalsRowWidth, type TotalsGrouping } from './add-broadcasts.js'
import type { BroadcastColumns } from './broadcast-columns.js'
import { createTopKSelector } from './top-k.js'

/** A time range to compute totals for: `[from, to)` in Unix milliseconds. */
export interface TimeBucket {
  readonly key: string
  readonly from: number
  readonly to: number
}

/**
 * The totals of a group of broadcasts.
 * @schemaName BroadcastSum
 */
export interface BroadcastTotals {
  /** The account, room ID, or day. When grouping by owner, `null` collects the time for which the owner is unknown. */
  readonly key: string | null
  readonly broadcasts: number
  /** The total duration in seconds, counting only time that is known for certain. @fraction */
  readonly seconds: number
  readonly viewers: number
  readonly giftsSent: number
  readonly giftCoins: number
  readonly giftSenders: number
  readonly likes: number
  /** The number of ended broadcasts for which the vendor reported no statistics. */
  readonly withoutStatistics: number
  /** The number of broadcasts whose exact start, end, or time of an owner change is unknown. */
  readonly uncertain: number
}

export interface TotalsFilter {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  /** The number of leading rows to skip. */
  readonly skip?: number
  /** Default: no limit. */
  readonly limit?: number
}

const countFields = Object.keys(totalsOffsets).slice(1, totalsOffsets.last) as readonly Exclude<keyof BroadcastTotals, 'key' | 'seconds'>[]

/** The number of broadcasts to add at a time. One batch takes about 20 ms. */
const batchSize = 250_000

/** The number of extra result rows to allocate for rooms and accounts that are added while the totals are being computed. */
const spareRows = 10_000

/**
 * Computes totals in batches so that the event loop is never blocked for long. If a broadcast changes during the calculation, its values
 * are read at the time its batch runs.
 */
export interface TotalsAccumulator {
  /** Returns true if more batches remain. */
  addNextBatch(): boolean
  /** Returns the totals. Call this after the last batch. */
  finish(): readonly BroadcastTotals[]
}

/** Creates the calculator that `sumBroadcasts` uses to compute totals. */
export const createTotalsCalculator = (broadcasts: BroadcastColumns) => {
  const { strings, findStringId, size } = broadcasts
  // The buffer is reused by the next calculation, because allocations of this size cause long garbage collection pauses.
  let reusableBuffer: Float64Array = new Float64Array()
  const takeZeroedBuffer = (keyCount: number): Float64Array => {
    const length = totalsRowWidth * (keyCount + spareRows)
    const buffer = reusableBuffer.length < length ? new Float64Array(2 * length) : reusableBuffer.fill(0, 0, length)
    reusableBuffer = new Float64Array()
    return buffer
  }

  return (
    by: TotalsGrouping,
    buckets: readonly TimeBucket[],
    now: number,
    { skip = 0, limit = Infinity, ...filter }: TotalsFilter,
  ): TotalsAccumulator => {
    const [owner, roomId] = [filter.owner, filter.roomId].map((text) => (text === undefined ? undefined : (findStringId(text) ?? -1)))
    // A key is the index of a day's bucket, or the string ID of an owner or a room.
    const countKeys = (): number => (by === 'day' ? buckets.length : strings.length)
    const totals = takeZeroedBuffer(countKeys())
    const [starts, ends] = [Float64Array.from(buckets, (bucket) => bucket.from), Float64Array.from(buckets, (bucket) => bucket.to)]
    const query = { by, owner, roomId, now, starts, ends }
    const count = size()
    const nameOf = (key: number): string | null => (by === 'day' ? buckets[key]!.key : strings[key]!)
    const durationOf = (key: number): number => totals[totalsRowWidth * key + totalsOffsets.ms]!
    const compare = (a: number, b: number): number =>
      by === 'day' ? a - b : durationOf(b) - durationOf(a) || (String(nameOf(a)) < String(nameOf(b)) ? -1 : 1)
    /** Returns the keys of the requested page, in result order. */
    const selectKeys = (): readonly number[] => {
      const topKeys = createTopKSelector(skip + limit, compare)
      let minDuration = -1
      const length = countKeys()
      for (let key = 0; key < length; key += 1) {
        if (totals[totalsRowWidth * key + totalsOffsets.isUsed] === 0 || totals[totalsRowWidth * key + totalsOffsets.ms]! < minDuration) {
          continue
        }
        const cutoffKey = topKeys.add(key)
        if (cutoffKey !== undefined && by !== 'day') {
          minDuration = durationOf(cutoffKey)
        }
      }
      return topKeys.finish().slice(skip)
    }
    const toTotals = (key: number): BroadcastTotals => ({
      key: nameOf(key),
      seconds: durationOf(key) / 1000,
      ...(Object.fromEntries(countFields.map((name) => [name, totals[totalsRowWidth * key + totalsOffsets[name]]!])) as Record<
        (typeof countFields)[number],
        number
      >),
    })

    let nextIndex = 0
    return {
      addNextBatch: () => {
        const first = nextIndex
        nextIndex = Math.min(count, nextIndex + batchSize)
        addBroadcastsToTotals(broadcasts, query, totals, first, nextIndex)
        return nextIndex < count
      },
      finish: () => {
        const result = selectKeys().map(toTotals)
        reusableBuffer = totals
        return result
      },
    }
  }
}
