import { keepPreviousData } from '@tanstack/react-query'
import { useMemo, type ReactNode } from 'react'
import { api, type Schemas } from '../api/client.js'
import { flattenPages, paginationOptions, loadAllPages, useLoadMore } from '../api/pagination.js'
import { downloadCsv } from '../components/download.js'
import { Table, type TableColumn } from '../components/table.js'
import { Button, QueryResult, Section } from '../components/page.js'
import { AccountLink, RoomLink } from '../components/inline.js'
import { usePreferences, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import type { Period } from './period.js'

export type Totals = Schemas['BroadcastSum']

/** The period, owner, and room by which broadcasts are filtered. */
export interface BroadcastFilter extends Pick<Period, 'from' | 'to'> {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
}

/** Fetches the totals of the selected broadcasts, grouped by owner, by room, or by day in the displayed time zone. */
export const useBroadcastTotals = (by: 'owner' | 'room' | 'day', { from, to, owner, roomId }: BroadcastFilter) => {
  const query = { by, from, to, owner, roomId, zone: useTimeZoneName() }
  return api.useInfiniteQuery(
    'get',
    '/v1/broadcasts/summary',
    { params: { query } },
    { ...paginationOptions, placeholderData: keepPreviousData },
  )
}

interface TotalsSectionProps {
  readonly by: 'owner' | 'room'
  readonly title: string
  readonly selection: BroadcastFilter
}

/** Shows the totals per owner or per room, with a grand total. Renders nothing if no broadcasts match. */
export const TotalsSection = ({ by, title, selection }: TotalsSectionProps) => {
  const { fields, rooms, downloadCsv: csvLabel } = useUiStrings()
  const query = useBroadcastTotals(by, selection)
  const loadMore = useLoadMore(query)
  const save = async () => {
    const all = await loadAllPages(query)
    if (all) {
      downloadTotals(`${by}s`, all)
    }
  }
  return (
    <QueryResult query={query}>
      {(data) =>
        flattenPages(data).length > 0 && (
          <Section title={title} actions={<Button kind="plain" label={csvLabel} onClick={() => void save()} />}>
            <TotalsTable
              label={title}
              keyTitle={by === 'room' ? rooms.room : fields.owner}
              totals={flattenPages(data)}
              renderKey={(key) => (by === 'room' ? <RoomLink roomId={key!} /> : <OwnerLink account={key} />)}
              isComplete={!query.hasNextPage}
              isDisjoint={by === 'room'}
              onEnd={loadMore}
            />
          </Section>
        )
      }
    </QueryResult>
  )
}

interface TotalsTableProps {
  readonly label: string
  /** The title of the first column. */
  readonly keyTitle: string
  readonly totals: readonly Totals[]
  readonly renderKey: (key: string | null) => ReactNode
  /** Whether all rows are loaded. The total row appears only then, because a partial total would be misleading. */
  readonly isComplete: boolean
  readonly onEnd?: () => void
  /** True if no broadcast is counted in more than one row, in which case the rows' broadcast counts can be summed. */
  readonly isDisjoint?: boolean
}

const statisticFields = ['viewers', 'giftsSent', 'giftCoins', 'likes'] as const
const summedFields = ['broadcasts', 'seconds', ...statisticFields, 'withoutStatistics', 'uncertain'] as const

type Row = Totals & { readonly isTotal?: boolean }

const computeGrandTotal = (totals: readonly Totals[]): Row => {
  const total = Object.fromEntries(summedFields.map((name) => [name, totals.reduce((sum, row) => sum + row[name], 0)]))
  return { ...totals[0]!, ...total, isTotal: true }
}

/**
 * Returns whether the row should show viewer, gift, and like statistics, even if their values are unknown. Broadcasts that are still
 * live have no statistics yet.
 */
const hasStatistics = (sum: Totals): boolean => sum.withoutStatistics > 0 || statisticFields.some((name) => sum[name] > 0)

const keyOf = ({ key, isTotal }: Row): string => (isTotal ? 'total' : `of ${key}`)

/** A table of totals with a grand total row. Durations are rounded so that the column adds up exactly. */
export const TotalsTable = ({ label, keyTitle, totals, renderKey, isComplete, onEnd, isDisjoint }: TotalsTableProps) => {
  const { broadcasts: texts, fields } = useUiStrings()
  const rows = useMemo(() => {
    const seconds = roundPreservingTotal(totals.map((sum) => sum.seconds))
    const rounded = totals.map((sum, index): Row => ({ ...sum, seconds: seconds[index]! }))
    return isComplete && rounded.length > 1 ? [...rounded, computeGrandTotal(rounded)] : rounded
  }, [totals, isComplete])
  const longest = Math.max(...totals.map(({ seconds }) => seconds))
  const statisticColumn = (title: string, name: (typeof statisticFields)[number]): TableColumn<Row> => ({
    title,
    className: 'number',
    cell: (row) =>
      hasStatistics(row) ? <Quantity value={row[name]} isLowerBound={row.withoutStatistics > 0} /> : <span className="quiet">–</span>,
  })
  const columns: readonly TableColumn<Row>[] = [
    { title: keyTitle, cell: ({ key, isTotal }) => (isTotal ? <strong>{texts.total}</strong> : renderKey(key)) },
    {
      title: texts.duration,
      className: 'number time',
      cell: ({ seconds, uncertain, isTotal }) => (
        <>
          <Quantity value={seconds} isLowerBound={uncertain > 0} isDuration />
          {!isTotal && <span className="share" style={{ width: `${(100 * seconds) / (longest || 1)}%` }} />}
        </>
      ),
    },
    {
      title: texts.count,
      className: 'number',
      cell: ({ broadcasts, isTotal }) => (!isTotal || isDisjoint) && <Quantity value={broadcasts} />,
    },
    statisticColumn(fields.totalViewers, 'viewers'),
    statisticColumn(fields.totalGiftsSent, 'giftsSent'),
    statisticColumn(fields.totalGiftCoins, 'giftCoins'),
    statisticColumn(fields.totalLikesReceived, 'likes'),
  ]
  return <Table label={label} columns={columns} rows={rows} keyOf={keyOf} onEnd={onEnd} />
}

/** Downloads the totals as CSV, without rounding. Unknown values become empty cells. */
export const downloadTotals = (name: string, totals: readonly Totals[]): void =>
  downloadCsv(`${name}.csv`, ['key', 'broadcasts', 'seconds', ...statisticFields, 'giftSenders', 'withoutStatistics', 'uncertain'], totals)

/** Rounds each duration to whole seconds so that the results add up to the rounded total. */
export const roundPreservingTotal = (durations: readonly number[]): readonly number[] => {
  let sum = 0
  return durations.map((seconds) => {
    const before = Math.round(sum)
    sum += seconds
    return Math.round(sum) - before
  })
}

const twoDigits = (value: number): string => String(value).padStart(2, '0')

/** Formats seconds as hours, minutes, and seconds, such as `37:05:00`. */
export const formatDuration = (seconds: number): string =>
  `${Math.floor(seconds / 3600)}:${twoDigits(Math.floor(seconds / 60) % 60)}:${twoDigits(seconds % 60)}`

interface QuantityProps {
  readonly value: number | null | undefined
  /** Whether the true value may be higher because some of the data is unknown. */
  readonly isLowerBound?: boolean
  readonly isDuration?: boolean
}

/** Displays a number or a duration in whole seconds. An unknown value is shown as unknown, never as 0. */
export const Quantity = ({ value, isLowerBound = false, isDuration = false }: QuantityProps) => {
  const texts = useUiStrings().broadcasts
  const { language } = usePreferences()
  if (value === null || value === undefined || (isLowerBound && value === 0)) {
    return <span className="unsure">{texts.unknown}</span>
  }
  const text = isDuration ? formatDuration(value) : value.toLocaleString(language)
  return isLowerBound ? <span className="unsure">{texts.atLeast(text)}</span> : text
}

export const OwnerLink = ({ account }: { readonly account: string | null }) => {
  const texts = useUiStrings().broadcasts
  return account === null ? <span className="unsure">{texts.unknown}</span> : <AccountLink account={account} />
}
