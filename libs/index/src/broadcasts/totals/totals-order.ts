/** Sorts the rows of a summary and selects a page. */
import { compareStrings } from '#room'
import type { BroadcastColumns } from '../broadcast-columns.js'
import { createTopKSelector } from '../../common/top-k.js'
import { isGroupedByDay, itemsPerStep, type TotalsGrouping } from './totals-query.js'
import { totalsFieldOffsets, type TotalsTable } from './totals-table.js'

const { ms, distinctMs, onAirMs, last: _internal, ...countOffsets } = totalsFieldOffsets
const durationOffsets = { seconds: ms, distinctSeconds: distinctMs, onAirSeconds: onAirMs }
const sortOffsets = { ...durationOffsets, ...countOffsets }

type SortField = 'key' | keyof typeof sortOffsets
export type TotalsSort = SortField | `-${SortField}`
export const totalsSortFields: readonly string[] = ['key', ...Object.keys(sortOffsets)]

export interface TotalsOrder {
  /** Default: `key` when grouping by day, and `-seconds` otherwise. Ties are in ascending order of their keys. */
  readonly sort?: TotalsSort | undefined
  /** Treats durations that round to the same second as ties. */
  readonly wholeSeconds?: boolean | undefined
  /** The number of leading rows to skip. */
  readonly skip?: number
  /** The maximum number of rows to return. Default: no limit. */
  readonly limit?: number
}

export const sortsByAccountTime = ({ sort }: TotalsOrder): boolean => /(distinct|onAir)Seconds$/.test(sort ?? '')

/** Returns the rows of the requested page, in order. */
export function* selectPage(
  { strings }: BroadcastColumns,
  by: TotalsGrouping,
  table: TotalsTable,
  order: TotalsOrder,
): Generator<void, readonly number[]> {
  const { sort = isGroupedByDay(by) ? 'key' : '-seconds', wholeSeconds, skip = 0, limit = Infinity } = order
  const field = sort.replace('-', '') as SortField
  const direction = sort.startsWith('-') ? -1 : 1
  const getName = (row: number): string => strings[table.getStringId(row)] ?? ''
  const compareKeys = (a: number, b: number): number => table.getBucket(a) - table.getBucket(b) || compareStrings(getName(a), getName(b))
  const unit = wholeSeconds && field in durationOffsets ? 1000 : 1
  const offset = field === 'key' ? undefined : sortOffsets[field]
  const compare = (a: number, b: number): number => {
    if (offset === undefined) {
      return direction * compareKeys(a, b)
    }
    return direction * (Math.round(table.get(a, offset) / unit) - Math.round(table.get(b, offset) / unit)) || compareKeys(a, b)
  }

  const topRows = createTopKSelector(skip + limit, compare)
  let cutoff: number | undefined
  for (let row = 0; row < table.rowCount; row += 1) {
    if (cutoff === undefined || compare(row, cutoff) < 0) {
      cutoff = topRows.add(row)
    }
    if (row % itemsPerStep === 0) {
      yield
    }
  }
  return topRows.finish().slice(skip)
}
