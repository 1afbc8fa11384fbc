import { CsvDate, writeCsvTable, type CsvOptions } from '#formats'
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
  'stillOpen',
  'withOnAirWarnings',
  'withGaps',
  'withSeveralOwners',
]

/** Yields a header line and one line per summary item. The columns have the names of the JSON fields. */
export const summaryToCsv = (items: readonly BroadcastTotals[], by: TotalsGrouping, options: CsvOptions): AsyncGenerator<string> => {
  const dayColumn = by === 'day' ? 'key' : 'day'
  const columns = listColumns(by).map(
    (name) => [name, (item: BroadcastTotals) => (name === dayColumn ? new CsvDate(item[name]!) : item[name])] as const,
  )
  return writeCsvTable(Object.fromEntries(columns), items, options)
}
