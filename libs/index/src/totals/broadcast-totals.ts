/** Computes the broadcast summary from the in-memory columns. */
import { idleTimeoutCause } from '#room'
import type { BroadcastColumns } from '../broadcast-columns.js'
import { createTopKSelector } from '../top-k.js'
import { AccountTime } from './account-time.js'
import { addBroadcastsToTotals } from './add-broadcasts.js'
import { addOnAirToTotals } from './add-on-air.js'
import { isGroupedByDay, isGroupedByOwner, type TotalsGrouping, type TotalsQuery } from './totals-query.js'
import { totalsOffsets, totalsRowWidth, TotalsTable } from './totals-table.js'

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
  /** The account, room ID, day, or `DAY/ACCOUNT`. With `by=owner`, `null` collects the time for which the owner is unknown. */
  readonly key: string | null
  /** Present only with `by=owner-day`. It is `null` for the time for which the owner is unknown. */
  readonly account?: string | null
  /** Present only with `by=owner-day`. */
  readonly day?: string
  readonly broadcasts: number
  /** How long the rooms are known to have been open, in seconds. @fraction */
  readonly seconds: number
  /** Like `seconds`, but time in which the account owned several rooms counts once. Present only when grouping by owner. @fraction */
  readonly distinctSeconds?: number
  /** The number of entries into the rooms. A viewer who returns is counted again. */
  readonly viewers: number
  readonly giftsSent: number
  readonly giftCoins: number
  readonly giftSenders: number
  readonly likes: number
  /** The number of ended broadcasts for which the vendor reported no statistics. */
  readonly withoutStatistics: number
  /** The number of broadcasts whose exact start, end, or time of an owner change is unknown. */
  readonly uncertain: number
  /** The number of broadcasts whose open time includes the idle period after which the vendor closed the room. */
  readonly withIdleTime: number
  /**
   * Certain time on air. When grouping by owner, it is the account's own time, also as a co-host, with overlaps counted once. Otherwise, it
   * is the sum of the broadcasts' `onAirSeconds`. @fraction
   */
  readonly onAirSeconds: number
  /** The number of broadcasts for which no seat was recorded, so that their time on air is unknown. */
  readonly withoutOnAir: number
}

export interface TotalsFilter {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  /** Leaves out broadcasts with a smaller `secondsAtLeast`. */
  readonly minSeconds?: number | undefined
  /** The number of leading rows to skip. */
  readonly skip?: number
  /** Default: no limit. */
  readonly limit?: number
}

/**
 * A calculation that pauses after each short step, so that its caller can let the event loop run. If a broadcast changes during the
 * calculation, its values are read at the time its step runs.
 */
export type TotalsCalculation = Generator<void, readonly BroadcastTotals[]>

/** The number of broadcasts per step. A step takes a few milliseconds. */
const broadcastsPerStep = 20_000
const resultRowsPerStep = 100

/** Creates the function that starts a summary. */
export const createTotalsCalculator = (broadcasts: BroadcastColumns) => {
  // The buffer is reused by the next calculation, because allocations of this size cause long garbage collection pauses.
  let spareBuffer: Float64Array = new Float64Array()

  return function* (by: TotalsGrouping, buckets: readonly TimeBucket[], now: number, filter: TotalsFilter): TotalsCalculation {
    const query = buildQuery(broadcasts, by, buckets, now, filter)
    const table = new TotalsTable(by, buckets.length, spareBuffer)
    spareBuffer = new Float64Array()
    const size = broadcasts.size()

    for (const [start, end] of splitIntoSteps(size)) {
      addBroadcastsToTotals(broadcasts, query, table, start, end)
      addOnAirToTotals(broadcasts, query, table, start, end)
      yield
    }

    const rows = yield* selectPage(broadcasts, by, table, filter)
    const accountTime = isGroupedByOwner(by) ? new AccountTime(broadcasts, query, table, rows) : undefined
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
  // A string that occurs in no broadcast gets the ID -1, which matches nothing.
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

/** Returns the rows of the requested page. Days are in chronological order, then by account. Owners and rooms are by descending time. */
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
    : (a: number, b: number): number => table.get(b, totalsOffsets.ms) - table.get(a, totalsOffsets.ms) || compareNames(a, b)

  const topRows = createTopKSelector(skip + limit, compare)
  let cutoff: number | undefined
  for (const [start, end] of splitIntoSteps(table.rowCount)) {
    for (let row = start; row < end; row += 1) {
      if (table.get(row, totalsOffsets.isUsed) === 1 && (cutoff === undefined || compare(row, cutoff) < 0)) {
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
  seconds: table.get(row, totalsOffsets.ms) / 1000,
  broadcasts: table.get(row, totalsOffsets.broadcasts),
  viewers: table.get(row, totalsOffsets.viewers),
  giftsSent: table.get(row, totalsOffsets.giftsSent),
  giftCoins: table.get(row, totalsOffsets.giftCoins),
  giftSenders: table.get(row, totalsOffsets.giftSenders),
  likes: table.get(row, totalsOffsets.likes),
  withoutStatistics: table.get(row, totalsOffsets.withoutStatistics),
  uncertain: table.get(row, totalsOffsets.uncertain),
  withIdleTime: table.get(row, totalsOffsets.withIdleTime),
  onAirSeconds: table.get(row, totalsOffsets.onAirMs) / 1000,
  withoutOnAir: table.get(row, totalsOffsets.withoutOnAir),
})
