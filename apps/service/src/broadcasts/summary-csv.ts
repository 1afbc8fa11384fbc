import { CsvDate, formatCsvRow } from '#formats'
import { isGroupedByOwner, type BroadcastTotals, type TotalsGrouping } from '#index'

const listColumns = (by: TotalsGrouping): readonly (keyof BroadcastTotals)[] => [
  'key',
  ...(by === 'owner-day' ? (['account', 'day'] as const) : []),
  'broadcasts',
  'seconds',
  ...(isGroupedByOwner(by) ? (['distinctSeconds'] as const) : []),
  'onAirSeconds',
  'viewers',
  'giftsSent',
  'giftCoins',
  'giftSenders',
  'likes',
  'withoutStatistics',
  'uncertain',
  'withIdleTime',
  'withoutOnAir',
]

/** Yields a header line and one line per summary item. The columns have the names of the JSON fields. */
export async function* summaryToCsv(
  items: readonly BroadcastTotals[],
  by: TotalsGrouping,
  withByteOrderMark: boolean,
): AsyncGenerator<string> {
  const columns = listColumns(by)
  const dayColumn = by === 'day' ? 'key' : 'day'
  yield `${withByteOrderMark ? '\uFEFF' : ''}${formatCsvRow(columns)}`
  for (const item of items) {
    yield formatCsvRow(columns.map((column) => (column === dayColumn ? new CsvDate(item[column]!) : item[column])))
  }
}
