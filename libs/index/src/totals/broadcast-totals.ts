/** Computes the broadcast summary from the in-memory columns. */
import { idleTimeoutCause } from '#room'
import type { BroadcastColumns } from '../broadcast-columns.js'
import { createTopKSelector } from '../top-k.js'
import { AccountTimeCalculator } from './account-time.js'
import { addBroadcastsToTotals } from './add-broadcasts.js'
import { addOnAirTimeToTotals } from './add-on-air.js'
import { isGroupedByDay, isGroupedByOwner, type TotalsGrouping, type TotalsQuery } from './totals-query.js'
import { totalsFieldOffsets, totalsRowWidth, TotalsTable } from './totals-table.js'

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
  /** The account, room ID, day, or `DAY/ACCOUNT` of this group. With `by=owner`, time with an unknown owner is grouped under `null`. */
  readonly key: string | null
  /** The account of this group, or `null` if the owner is unknown. Present only with `by=owner-day`. */
  readonly account?: string | null
  /** The date of this group. Present only with `by=owner-day`. */
  readonly day?: string
  readonly broadcasts: number
  /** How long the rooms are known to have been open, in seconds. @fraction */
  readonly seconds: number
  /** Like `seconds`, but overlapping time in several rooms is counted only once. Present only when grouping by owner. @fraction */
  readonly distinctSeconds?: number
  /** The number of times that viewers entered the rooms. A viewer who returns is counted again. */
  readonly viewers: number
  readonly giftsSent: number
  readonly giftCoins: number
  readonly giftSenders: number
  readonly likes: number
  /** The number of ended broadcasts for which the vendor reported no statistics. */
  readonly withoutStatistics: number
  /** The number of broadcasts for which the exact time of the start, the end, or an owner change is unknown. */
  readonly uncertain: number
  /** The number of broadcasts that the vendor ended for inactivity. Their duration includes the idle period. */
  readonly withIdleTime: number
  /**
   * The confirmed time on air, in seconds. When grouping by owner, this is the time that the account spent on air as a host or co-host,
   * with overlaps counted once. Otherwise, it is the sum of the broadcasts' `onAirSeconds`. @fraction
   */
  readonly onAirSeconds: number
  /** The number of broadcasts whose time on air is unknown, because no seat data was recorded. */
  readonly withoutOnAir: number
}

export interface TotalsFilter {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  /** Includes only broadcasts that are known to have lasted at least this many seconds. */
  readonly minSeconds?: number | undefined
  /** The number of leading rows to skip. */
  readonly skip?: number
  /** The maximum number of rows to return. Default: no limit. */
  readonly limit?: number
}

/**
 * A calculation that yields after each short step, so that it does not block the event loop. It reads live data rather than a snapshot, so
 * the result may include changes made during the calculation.
 */
export type TotalsCalculation = Generator<void, readonly BroadcastTotals[]>

/** The number of broadcasts per step. A step takes a few milliseconds. */
const broadcastsPerStep = 20_000
const resultRowsPerStep = 100

/** Creates a function that calculates broadcast totals in small steps. */
export const createTotalsCalculator = (broadcasts: BroadcastColumns) => {
  // Reuse the buffer across calculations, because allocations of this size cause long garbage collection pauses.
  let spareBuffer: Float64Array = new Float64Array()

  return function* (by: TotalsGrouping, buckets: readonly TimeBucket[], now: number, filter: TotalsFilter): TotalsCalculation {
    const query = buildQuery(broadcasts, by, buckets, now, filter)
    const table = new TotalsTable(by, buckets.length, spareBuffer)
    spareBuffer = new Float64Array()
    const size = broadcasts.size()

    for (const [start, end] of splitIntoSteps(size)) {
      addBroadcastsToTotals(broadcasts, query, table, start, end)
      addOnAirTimeToTotals(broadcasts, query, table, start, end)
      yield
    }

    const rows = yield* selectPage(broadcasts, by, table, filter)
    const accountTime = isGroupedByOwner(by) ? new AccountTimeCalculator(broadcasts, query, table, rows) : undefined
    if (accountTime) {
      for (const [start, end] of splitIntoSteps(size)) {
        accountTime.collect(start, end)
        yield
      }
    }

    const totals: BroadcastTotals[] = []
    for (const row of rows) {
      totals.push({ ...describeGroup(broadcasts, by, buckets, table, row), ...readTotals(table, row), ...accountTime?.measure(row) })
      if (totals.length % resultRowsPerStep === 0) {
        yield
      }
    }
    spareBuffer = table.values.fill(0, 0, table.rowCount * totalsRowWidth)
    return totals
  }
}

const buildQuery = (
  { findStringId }: BroadcastColumns,
  by: TotalsGrouping,
  buckets: readonly TimeBucket[],
  now: number,
  { owner, roomId, minSeconds = 0 }: TotalsFilter,
): TotalsQuery => {
  // A string that does not appear in any broadcast gets the ID -1, which matches nothing.
  const toStringId = (text: string): number => findStringId(text) ?? -1
  return {
    by,
    owner: owner === undefined ? undefined : toStringId(owner),
    roomId: roomId === undefined ? undefined : toStringId(roomId),
    idleCause: toStringId(idleTimeoutCause),
    minDurationMs: minSeconds * 1000,
    now,
    starts: Float64Array.from(buckets, ({ from }) => from),
    ends: Float64Array.from(buckets, ({ to }) => to),
  }
}

function* splitIntoSteps(size: number): Generator<readonly [start: number, end: number]> {
  for (let start = 0; start < size; start += broadcastsPerStep) {
    yield [start, Math.min(size, start + broadcastsPerStep)]
  }
}

/**
 * Returns the rows of the requested page. Rows that are grouped by day are sorted by date and then by account. Other rows are sorted by
 * total duration, longest first.
 */
function* selectPage(
  { strings }: BroadcastColumns,
  by: TotalsGrouping,
  table: TotalsTable,
  { skip = 0, limit = Infinity }: TotalsFilter,
): Generator<void, readonly number[]> {
  const nameOf = (row: number): string => strings[table.getStringId(row)] ?? ''
  const compareNames = (a: number, b: number): number => (nameOf(a) < nameOf(b) ? -1 : 1)
  const compare = isGroupedByDay(by)
    ? (a: number, b: number): number => table.getBucket(a) - table.getBucket(b) || compareNames(a, b)
    : (a: number, b: number): number => table.get(b, totalsFieldOffsets.ms) - table.get(a, totalsFieldOffsets.ms) || compareNames(a, b)

  const topRows = createTopKSelector(skip + limit, compare)
  let cutoff: number | undefined
  for (const [start, end] of splitIntoSteps(table.rowCount)) {
    for (let row = start; row < end; row += 1) {
      if (table.get(row, totalsFieldOffsets.isUsed) === 1 && (cutoff === undefined || compare(row, cutoff) < 0)) {
        cutoff = topRows.add(row)
      }
    }
    yield
  }
  return topRows.finish().slice(skip)
}

const describeGroup = (
  { strings }: BroadcastColumns,
  by: TotalsGrouping,
  buckets: readonly TimeBucket[],
  table: TotalsTable,
  row: number,
): Pick<BroadcastTotals, 'key' | 'account' | 'day'> => {
  if (by === 'day') {
    return { key: buckets[row]!.key }
  }
  const name = strings[table.getStringId(row)] ?? null
  if (by !== 'owner-day') {
    return { key: name }
  }
  const day = buckets[table.getBucket(row)]!.key
  return { key: `${day}/${name ?? ''}`, account: name, day }
}

const readTotals = (table: TotalsTable, row: number): Omit<BroadcastTotals, 'key'> => ({
  seconds: table.get(row, totalsFieldOffsets.ms) / 1000,
  broadcasts: table.get(row, totalsFieldOffsets.broadcasts),
  viewers: table.get(row, totalsFieldOffsets.viewers),
  giftsSent: table.get(row, totalsFieldOffsets.giftsSent),
  giftCoins: table.get(row, totalsFieldOffsets.giftCoins),
  giftSenders: table.get(row, totalsFieldOffsets.giftSenders),
  likes: table.get(row, totalsFieldOffsets.likes),
  withoutStatistics: table.get(row, totalsFieldOffsets.withoutStatistics),
  uncertain: table.get(row, totalsFieldOffsets.uncertain),
  withIdleTime: table.get(row, totalsFieldOffsets.withIdleTime),
  onAirSeconds: table.get(row, totalsFieldOffsets.onAirMs) / 1000,
  withoutOnAir: table.get(row, totalsFieldOffsets.withoutOnAir),
})
