import { getTotalCoveredMs, type Interval } from '#room'
import type { AccountPeriod, BroadcastColumns } from '../broadcast-columns.js'
import { forEachTimeBucket, getOwnerPeriods, matchesBroadcastFilters, type TotalsQuery } from './totals-query.js'
import type { TotalsTable } from './totals-table.js'

interface RowIntervals {
  readonly open: Interval[]
  readonly onAir: Interval[]
}

/**
 * Measures how long each account owned an open room and how long it was on air. Overlapping periods are counted once, which requires all of
 * an account's periods in memory. The calculation therefore runs as a second pass, and covers only the accounts on the requested page.
 */
export class AccountTimeCalculator {
  private readonly broadcasts: BroadcastColumns
  private readonly query: TotalsQuery
  private readonly table: TotalsTable
  private readonly intervalsByRow = new Map<number, RowIntervals>()
  /** Flags the accounts that appear on the requested page. It is indexed by the account's interned string ID. */
  private readonly isOnPage: Uint8Array

  constructor(broadcasts: BroadcastColumns, query: TotalsQuery, table: TotalsTable, rows: readonly number[]) {
    this.broadcasts = broadcasts
    this.query = query
    this.table = table
    this.isOnPage = new Uint8Array(broadcasts.strings.length)
    for (const row of rows) {
      this.isOnPage[table.getStringId(row)] = 1
      this.intervalsByRow.set(row, { open: [], onAir: [] })
    }
  }

  /** Collects the periods of the broadcasts in `[startIndex, endIndex)`. */
  collect(startIndex: number, endIndex: number): void {
    const { broadcasts, query, isOnPage } = this
    const { leader, isShared, hasOnAir, latest } = broadcasts.columns
    const rangeStart = query.starts[0]!
    for (let broadcast = startIndex; broadcast < endIndex; broadcast += 1) {
      const mayInvolvePageAccount = isOnPage[leader[broadcast]!] === 1 || isShared[broadcast] === 1 || hasOnAir[broadcast] === 1
      if (!mayInvolvePageAccount || latest[broadcast]! < rangeStart || !matchesBroadcastFilters(broadcasts.columns, query, broadcast)) {
        continue
      }
      this.collectPeriods(getOwnerPeriods(broadcasts, broadcast), 'open')
      this.collectPeriods(broadcasts.onAirOf(broadcast), 'onAir')
    }
  }

  measure(row: number): { readonly distinctSeconds: number; readonly onAirSeconds: number } {
    const { open, onAir } = this.intervalsByRow.get(row)!
    return { distinctSeconds: getTotalCoveredMs(open) / 1000, onAirSeconds: getTotalCoveredMs(onAir) / 1000 }
  }

  private collectPeriods(periods: readonly AccountPeriod[], kind: keyof RowIntervals): void {
    for (const period of periods) {
      if (this.isOnPage[period.account] !== 1) {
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
