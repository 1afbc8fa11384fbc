import { idleTimeoutCause, mergeIntervals, type Interval } from '#room'
import type { BroadcastColumns, AccountPeriod } from '../broadcast-columns.js'
import { createEndingMatcher, getEndingRange, type EndingFilter } from '../ending-filter.js'
import type { AnyOf } from '../../common/paging.js'

export const totalsGroupings = ['owner', 'day', 'room', 'owner-day', 'ending', 'category'] as const
export type TotalsGrouping = (typeof totalsGroupings)[number]

/** A time range to compute totals for: `[from, to)` in Unix milliseconds. */
export interface TimeBucket {
  readonly key: string
  readonly from: number
  readonly to: number
}

export interface GapOptions {
  /** The coverage gaps that count for `overlapsGap` and `withGaps`. They are not indexed, because a gap can change without any event. */
  readonly gaps?: readonly Interval[]
}

export interface TotalsFilter extends GapOptions, EndingFilter {
  readonly owner?: AnyOf | undefined
  readonly roomId?: AnyOf | undefined
  /** Includes only broadcasts that are known to have lasted at least this many seconds. */
  readonly minSeconds?: number | undefined
}

/** The grouping and filters of a summary. `owners`, `roomIds`, and `idleCause` are IDs of interned strings (see `BroadcastColumns`). */
export interface TotalsQuery {
  readonly by: TotalsGrouping
  readonly owners: ReadonlySet<number> | undefined
  readonly roomIds: ReadonlySet<number> | undefined
  readonly matchesEnding: ((broadcast: number) => boolean) | undefined
  /** A period that every matching broadcast touches. */
  readonly scannedRange: Interval
  /** The column that has each broadcast's group, unless the summary is grouped by owner or by day. */
  readonly groupColumn: 'room' | 'ending' | 'categories'
  /** The `cause` value that marks a broadcast as ended for inactivity. */
  readonly idleCause: number
  /** Only broadcasts that are known to have lasted at least this long are included. */
  readonly minDurationMs: number
  readonly now: number
  readonly mergedGaps: readonly Interval[]
  /** The bounds of the time buckets. They are in typed arrays because reading numbers from objects is slow. */
  readonly starts: Float64Array
  readonly ends: Float64Array
}

const groupColumns: Partial<Record<TotalsGrouping, TotalsQuery['groupColumn']>> = { ending: 'ending', category: 'categories' }

export const buildTotalsQuery = (
  broadcasts: BroadcastColumns,
  by: TotalsGrouping,
  buckets: readonly TimeBucket[],
  now: number,
  { owner, roomId, minSeconds = 0, gaps = [], ...endingFilter }: TotalsFilter,
): TotalsQuery => ({
  by,
  owners: broadcasts.findStringIds(owner),
  roomIds: broadcasts.findStringIds(roomId),
  matchesEnding: createEndingMatcher(broadcasts, { ...endingFilter, owner }),
  scannedRange: getEndingRange(endingFilter) ?? { from: buckets[0]!.from, to: buckets.at(-1)!.to },
  groupColumn: groupColumns[by] ?? 'room',
  idleCause: broadcasts.findStringId(idleTimeoutCause) ?? -1,
  minDurationMs: minSeconds * 1000,
  now,
  mergedGaps: mergeIntervals(gaps),
  starts: Float64Array.from(buckets, ({ from }) => from),
  ends: Float64Array.from(buckets, ({ to }) => to),
})

/** How many broadcasts or rows a calculation handles before it yields. That takes a few milliseconds. */
export const itemsPerStep = 20_000

/** Returns the numbers of the broadcasts that may fall in the query's time range, in batches of one step each. */
export const findCandidateBatches = ({ findCandidates }: BroadcastColumns, { scannedRange }: TotalsQuery): readonly Uint32Array[] => {
  const candidates = findCandidates(scannedRange.from, scannedRange.to)
  const length = Math.ceil(candidates.length / itemsPerStep)
  return Array.from({ length }, (_, step) => candidates.subarray(step * itemsPerStep, (step + 1) * itemsPerStep))
}

export const matchesOwnerFilter = ({ owners }: TotalsQuery, account: number): boolean => owners === undefined || owners.has(account)

export const isGroupedByOwner = (by: TotalsGrouping): boolean => by === 'owner' || by === 'owner-day'

export const isGroupedByDay = (by: TotalsGrouping): boolean => by === 'day' || by === 'owner-day'

/** Returns the end of a period, or the current time if the period has not ended yet (`to` is NaN). */
export const getEndOrNow = (from: number, to: number, now: number): number => (Number.isNaN(to) ? Math.max(now, from) : to)

export const matchesRoomAndEnding = ({ life, room }: BroadcastColumns['columns'], query: TotalsQuery, broadcast: number): boolean =>
  life[broadcast] !== 0 &&
  (query.roomIds === undefined || query.roomIds.has(room[broadcast]!)) &&
  (query.matchesEnding === undefined || query.matchesEnding(broadcast))

export const isLongEnough = ({ from, to }: BroadcastColumns['columns'], query: TotalsQuery, broadcast: number): boolean =>
  query.minDurationMs === 0 || getEndOrNow(from[broadcast]!, to[broadcast]!, query.now) - from[broadcast]! >= query.minDurationMs

/** Returns true if a broadcast matches the room, ending, and minimum duration filters. The time and owner filters are applied separately. */
export const matchesBroadcastFilters = (columns: BroadcastColumns['columns'], query: TotalsQuery, broadcast: number): boolean =>
  matchesRoomAndEnding(columns, query, broadcast) && isLongEnough(columns, query, broadcast)

/** Returns the periods among which a query divides a broadcast's open time. */
export const getOpenPeriods = (broadcasts: BroadcastColumns, { by, owners }: TotalsQuery, broadcast: number): readonly AccountPeriod[] => {
  const { leader, from, to } = broadcasts.columns
  const splitsByOwner = isGroupedByOwner(by) || owners !== undefined
  return splitsByOwner
    ? getOwnerPeriods(broadcasts, broadcast)
    : [{ account: leader[broadcast]!, from: from[broadcast]!, to: to[broadcast]! }]
}

/** Returns the periods of all owners of a broadcast. */
export const getOwnerPeriods = ({ columns, ownersOf }: BroadcastColumns, broadcast: number): readonly AccountPeriod[] =>
  ownersOf(broadcast) ?? [{ account: columns.leader[broadcast]!, from: columns.from[broadcast]!, to: columns.to[broadcast]! }]

/** Returns the index of the last bucket that starts at or before `time`, or 0 if there is none. */
export const findTimeBucket = (time: number, starts: Float64Array): number => {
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

/**
 * Splits a period across the time buckets, and calls `visit` for each part. A zero-length period belongs to the bucket that contains it.
 */
export const forEachTimeBucket = (
  { starts, ends, now }: TotalsQuery,
  period: { readonly from: number; readonly to: number },
  visit: (bucket: number, from: number, to: number) => void,
): void => {
  const { from } = period
  const to = getEndOrNow(from, period.to, now)
  if (from >= ends.at(-1)!) {
    return
  }
  for (let bucket = findTimeBucket(from, starts); bucket < starts.length && starts[bucket]! < Math.max(to, from + 1); bucket += 1) {
    visit(bucket, Math.max(from, starts[bucket]!), Math.min(to, ends[bucket]!))
  }
}
