/** Computes the broadcast summary from the in-memory columns. */
import type { BroadcastColumns } from '../broadcast-columns.js'
import { addAccountTimeToTotals } from './account-time.js'
import { addBroadcastsToTotals } from './add-broadcasts.js'
import { addOnAirTimeToTotals } from './add-on-air.js'
import { selectPage, sortsByAccountTime, type TotalsOrder } from './totals-order.js'
import {
  buildTotalsQuery,
  findCandidateBatches,
  isGroupedByOwner,
  type TimeBucket,
  type TotalsFilter,
  type TotalsGrouping,
} from './totals-query.js'
import { totalsFieldOffsets, totalsRowWidth, TotalsTable } from './totals-table.js'

/**
 * The totals of a group of broadcasts. Durations and the vendor's statistics add up over adjacent periods, and so does `withoutStatistics`.
 * The other counts do not, because a broadcast counts in every period that it touches. To count broadcasts over time, use the series.
 * @schemaName BroadcastSum
 */
export interface BroadcastTotals {
  /**
   * The account, room ID, day, `DAY/ACCOUNT`, kind of ending, or category of this group. It is `null` for time with an unknown owner, for the
   * ending of live broadcasts, and for broadcasts without a category. A broadcast counts in each of its categories.
   */
  readonly key: string | null
  /** The account of this group, or `null` if the owner is unknown. Present only with `by=owner-day`. */
  readonly account?: string | null
  /** The date of this group. Present only with `by=owner-day`. */
  readonly day?: string
  /** The number of broadcasts that touch this group. One that spans midnight counts on both days, so do not add up days. */
  readonly broadcasts: number
  /** How long the rooms are known to have been open, in seconds. @fraction */
  readonly seconds: number
  /** Like `seconds`, but overlapping time in several rooms is counted only once. Present only when grouping by owner. @fraction */
  readonly distinctSeconds?: number
  /** The number of times that viewers entered the rooms. A viewer who returns is counted again. */
  readonly viewers: number
  readonly giftsSent: number
  readonly giftCoins: number
  /** Each broadcast counts its own senders, so an account counts again in each broadcast. */
  readonly giftSenders: number
  readonly likes: number
  /** The number of ended broadcasts for which the vendor reported no statistics. */
  readonly withoutStatistics: number
  /**
   * The number of broadcasts for which the exact time of the start, the end, or an owner change is unknown. It includes those that
   * `minSeconds` leaves out although their start or end is unknown, and, when grouping by owner, those in which the account was only a
   * co-host.
   */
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
  /** The number of broadcasts that are still live. They count up to now, which is too long if their destroy was lost. */
  readonly stillOpen: number
  /** The number of broadcasts with `onAirWarnings`. When grouping by owner, it includes those in which the account was only a co-host. */
  readonly withOnAirWarnings: number
  /** The number of broadcasts with `overlapsGap`. When grouping by owner, it includes those in which the account was only a co-host. */
  readonly withGaps: number
  /** The number of `broadcasts` that changed hands. All statistics of such a broadcast go to the account that owned it longest. */
  readonly withSeveralOwners: number
}

/**
 * A calculation that yields after each short step, so that it does not block the event loop. It reads live data rather than a snapshot, so
 * the result may include changes made during the calculation.
 */
export type TotalsCalculation = Generator<void, readonly BroadcastTotals[]>

const resultRowsPerStep = 100

/** Creates a function that calculates broadcast totals in small steps. */
export const createTotalsCalculator = (broadcasts: BroadcastColumns) => {
  // Reuse the buffer across calculations, because allocations of this size cause long garbage collection pauses.
  let spareBuffer: Float64Array = new Float64Array()

  return function* (
    by: TotalsGrouping,
    buckets: readonly TimeBucket[],
    now: number,
    options: TotalsFilter & TotalsOrder,
  ): TotalsCalculation {
    const query = buildTotalsQuery(broadcasts, by, buckets, now, options)
    let table = new TotalsTable(by, buckets.length, broadcasts.strings.length, spareBuffer)
    spareBuffer = new Float64Array()

    const batches = findCandidateBatches(broadcasts, query)
    for (const batch of batches) {
      addBroadcastsToTotals(broadcasts, query, table, batch)
      addOnAirTimeToTotals(broadcasts, query, table, batch)
      yield
    }

    if (by === 'category') {
      table = splitByCategory(broadcasts, table)
    }
    // An account's own time is costly to measure, so it is measured only for the page, unless it determines the page.
    if (isGroupedByOwner(by) && sortsByAccountTime(options)) {
      yield* addAccountTimeToTotals(
        broadcasts,
        query,
        table,
        batches,
        Array.from({ length: table.rowCount }, (_, row) => row),
      )
    }
    const rows = yield* selectPage(broadcasts, by, table, options)
    if (isGroupedByOwner(by) && !sortsByAccountTime(options)) {
      yield* addAccountTimeToTotals(broadcasts, query, table, batches, rows)
    }

    const totals: BroadcastTotals[] = []
    for (const row of rows) {
      totals.push({ ...describeGroup(broadcasts, by, buckets, table, row), ...readTotals(table, row, by) })
      if (totals.length % resultRowsPerStep === 0) {
        yield
      }
    }
    spareBuffer = table.values.fill(0, 0, table.rowCount * totalsRowWidth)
    return totals
  }
}

/** Turns the rows for each combination of categories into rows for each category. A broadcast has one combination, so the figures add up. */
const splitByCategory = ({ strings, intern }: BroadcastColumns, combinations: TotalsTable): TotalsTable => {
  const table = new TotalsTable('category', 1, strings.length, new Float64Array())
  for (let source = 0; source < combinations.rowCount; source += 1) {
    for (const category of strings[combinations.getStringId(source)]?.split(',') ?? [null]) {
      const row = table.useRow(0, intern(category), 0)
      for (const offset of Object.values(totalsFieldOffsets)) {
        table.add(row, offset, combinations.get(source, offset))
      }
    }
  }
  return table
}

const describeGroup = (
  { strings }: BroadcastColumns,
  by: TotalsGrouping,
  buckets: readonly TimeBucket[],
  table: TotalsTable,
  row: number,
): Pick<BroadcastTotals, 'key' | 'account' | 'day'> => {
  if (by === 'day') {
    return { key: buckets[table.getBucket(row)]!.key }
  }
  const name = strings[table.getStringId(row)] ?? null
  if (by !== 'owner-day') {
    return { key: name }
  }
  const day = buckets[table.getBucket(row)]!.key
  return { key: `${day}/${name ?? ''}`, account: name, day }
}

const readTotals = (table: TotalsTable, row: number, by: TotalsGrouping): Omit<BroadcastTotals, 'key'> => ({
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
  stillOpen: table.get(row, totalsFieldOffsets.stillOpen),
  withOnAirWarnings: table.get(row, totalsFieldOffsets.withOnAirWarnings),
  withGaps: table.get(row, totalsFieldOffsets.withGaps),
  withSeveralOwners: table.get(row, totalsFieldOffsets.withSeveralOwners),
  ...(isGroupedByOwner(by) && { distinctSeconds: table.get(row, totalsFieldOffsets.distinctMs) / 1000 }),
})
