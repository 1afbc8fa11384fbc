/** Computes the time series of open rooms from the in-memory columns. */
import type { BroadcastColumns } from '../broadcast-columns.js'
import {
  buildTotalsQuery,
  findCandidateBatches,
  findTimeBucket,
  getEndOrNow,
  getOwnerPeriods,
  matchesBroadcastFilters,
  matchesOwnerFilter,
  type TimeBucket,
  type TotalsFilter,
  type TotalsQuery,
} from './totals-query.js'

/** The broadcasts during one step of a time series. Every figure adds up over a longer period, except `peakOpen`. */
export interface SeriesItem {
  /**
   * When the step begins. It lasts until the next step begins, or until the end of the requested range.
   * @format date-time
   */
  readonly start: string
  /** The number of broadcasts that started during the step. */
  readonly started: number
  /** The number of broadcasts that ended during the step. An end on a boundary belongs to the earlier step. */
  readonly ended: number
  /** The largest number of rooms that were open at one moment. For a longer period, take the maximum. */
  readonly peakOpen: number
  /** How long the rooms are known to have been open during the step, in seconds. With `owner`, only that owner's time counts. @fraction */
  readonly seconds: number
  /** The number of items of `GET /v1/owner-changes` in the step. With `owner`, only changes from or to that owner count. */
  readonly ownerChanges: number
}

/** Stores only the edges of intervals, by time bucket, so that an interval costs the same however many buckets it spans. */
class IntervalSweep {
  private readonly query: TotalsQuery
  /** Each edge is twice its time, plus 1 for a start. At equal times, ends therefore sort before starts. */
  private readonly edgesByBucket: number[][]
  private openCount = 0

  constructor(query: TotalsQuery) {
    this.query = query
    this.edgesByBucket = Array.from(query.starts, () => [])
  }

  /** Adds the part of `[from, to)` that lies in the query's range. `to` is NaN for an interval that lasts until now. */
  add(from: number, to: number): void {
    const { starts, ends, now } = this.query
    const start = Math.max(from, starts[0]!)
    const end = Math.min(getEndOrNow(from, to, now), ends.at(-1)!)
    if (start < end) {
      this.edgesByBucket[findTimeBucket(start, starts)]!.push(2 * start + 1)
      this.edgesByBucket[findTimeBucket(end - 1, starts)]!.push(2 * end)
    }
  }

  /** Returns the peak and the total duration of the intervals in a bucket. Call it once for each bucket, in order. */
  measure(bucket: number): { readonly peak: number; readonly ms: number } {
    const bucketEnd = this.query.ends[bucket]!
    let peak = this.openCount
    let ms = this.openCount * (bucketEnd - this.query.starts[bucket]!)
    for (const edge of new Float64Array(this.edgesByBucket[bucket]!).toSorted()) {
      const change = edge % 2 === 0 ? -1 : 1
      this.openCount += change
      ms += change * (bucketEnd - Math.floor(edge / 2))
      peak = Math.max(peak, this.openCount)
    }
    return { peak, ms }
  }
}

/** Computes one item per time bucket. It yields after each short step, like a `TotalsCalculation`. */
export function* calculateSeries(
  broadcasts: BroadcastColumns,
  buckets: readonly TimeBucket[],
  now: number,
  filter: TotalsFilter,
  ownerChangeCounter: Generator<void, readonly number[]>,
): Generator<void, readonly SeriesItem[]> {
  const query = buildTotalsQuery(broadcasts, 'day', buckets, now, filter)
  const [rangeStart, rangeEnd] = [query.starts[0]!, query.ends.at(-1)!]
  const [started, ended] = [new Uint32Array(buckets.length), new Uint32Array(buckets.length)]
  const [openTime, ownedTime] = [new IntervalSweep(query), new IntervalSweep(query)]

  const addBroadcast = (broadcast: number): void => {
    const ownerPeriods = query.owners && getOwnerPeriods(broadcasts, broadcast).filter(({ account }) => matchesOwnerFilter(query, account))
    if (ownerPeriods?.length === 0 || !matchesBroadcastFilters(broadcasts.columns, query, broadcast)) {
      return
    }
    for (const period of ownerPeriods ?? []) {
      ownedTime.add(period.from, period.to)
    }
    const from = broadcasts.columns.from[broadcast]!
    const to = broadcasts.columns.to[broadcast]!
    openTime.add(from, to)
    if (from >= rangeStart && from < rangeEnd) {
      started[findTimeBucket(from, query.starts)]! += 1
    }
    // `to` is NaN while the broadcast is live, so both comparisons fail.
    if (to > rangeStart && to <= rangeEnd) {
      ended[findTimeBucket(to - 1, query.starts)]! += 1
    }
  }
  for (const batch of findCandidateBatches(broadcasts, query)) {
    batch.forEach(addBroadcast)
    yield
  }

  const ownerChanges = yield* ownerChangeCounter
  const items: SeriesItem[] = []
  for (const [bucket, { from }] of buckets.entries()) {
    const open = openTime.measure(bucket)
    const { ms } = query.owners ? ownedTime.measure(bucket) : open
    items.push({
      start: new Date(from).toISOString(),
      started: started[bucket]!,
      ended: ended[bucket]!,
      peakOpen: open.peak,
      seconds: ms / 1000,
      ownerChanges: ownerChanges[bucket]!,
    })
    yield
  }
  return items
}
