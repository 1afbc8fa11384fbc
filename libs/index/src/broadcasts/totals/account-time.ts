import { getTotalCoveredMs, type Interval } from '#room'
import type { AccountPeriod, BroadcastColumns } from '../broadcast-columns.js'
import { forEachTimeBucket, getOwnerPeriods, matchesBroadcastFilters, type TotalsQuery } from './totals-query.js'
import { totalsFieldOffsets, type TotalsTable } from './totals-table.js'

const measuredRowsPerStep = 100

interface RowIntervals {
  readonly open: Interval[]
  readonly onAir: Interval[]
}

/**
 * Measures how long each account owned an open room and how long it was on air. Overlapping periods are counted once, which requires all of
 * an account's periods in memory. The calculation therefore runs as a second pass, and covers only the given rows.
 */
export function* addAccountTimeToTotals(
  broadcasts: BroadcastColumns,
  query: TotalsQuery,
  table: TotalsTable,
  batches: readonly Uint32Array[],
  rows: readonly number[],
): Generator<void, void> {
  const calculator = new AccountTimeCalculator(broadcasts, query, table, rows)
  for (const batch of batches) {
    calculator.collect(batch)
    yield
  }
  for (const [index, row] of rows.entries()) {
    calculator.measure(row)
    if (index % measuredRowsPerStep === 0) {
      yield
    }
  }
}

class AccountTimeCalculator {
  private readonly broadcasts: BroadcastColumns
  private readonly query: TotalsQuery
  private readonly table: TotalsTable
  private readonly intervalsByRow = new Map<number, RowIntervals>()
  /** Flags the accounts of the rows to measure. It is indexed by the account's interned string ID. */
  private readonly isMeasured: Uint8Array

  constructor(broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, rows: readonly number[]) {
    this.broadcasts = broadcasts
    this.query = query
    this.table = table
    this.isMeasured = new Uint8Array(broadcasts.strings.length)
    for (const row of rows) {
      this.isMeasured[table.getStringId(row)] = 1
      this.intervalsByRow.set(row, { open: [], onAir: [] })
    }
  }

  collect(batch: Uint32Array): void {
    const { broadcasts, query, isMeasured } = this
    const { leader, isShared, hasOnAir, latest } = broadcasts.columns
    const rangeStart = query.starts[0]!
    for (const broadcast of batch) {
      const mayInvolveAccount = isMeasured[leader[broadcast]!] === 1 || isShared[broadcast] === 1 || hasOnAir[broadcast] === 1
      if (!mayInvolveAccount || latest[broadcast]! < rangeStart || !matchesBroadcastFilters(broadcasts.columns, query, broadcast)) {
        continue
      }
      this.collectPeriods(getOwnerPeriods(broadcasts, broadcast), 'open')
      this.collectPeriods(broadcasts.onAirOf(broadcast), 'onAir')
    }
  }

  measure(row: number): void {
    const { open, onAir } = this.intervalsByRow.get(row)!
    this.table.set(row, totalsFieldOffsets.distinctMs, getTotalCoveredMs(open))
    this.table.set(row, totalsFieldOffsets.onAirMs, getTotalCoveredMs(onAir))
  }

  private collectPeriods(periods: readonly AccountPeriod[], kind: keyof RowIntervals): void {
    for (const period of periods) {
      if (this.isMeasured[period.account] !== 1) {
        continue
      }
      forEachTimeBucket(this.query, period, (bucket, from, to) => {
        const row = this.table.findRow(bucket, 0, period.account)
        if (row !== undefined) {
          this.intervalsByRow.get(row)?.[kind].push({ from, to })
        }
      })
    }
  }
}
