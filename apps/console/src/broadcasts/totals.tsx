import { Radio, Users } from 'lucide-react'
import type { ReactNode } from 'react'
import { api, type Schemas } from '../api/client.js'
import { buildCsvUrl } from '../api/download-urls.js'
import { flattenPages, keepDataOfSelection, paginationOptions, useLoadMore } from '../api/pagination.js'
import { Duration } from '../components/duration.js'
import { useFilters } from '../components/filters.js'
import { Table, type TableColumn } from '../components/table.js'
import { DownloadLink, QueryResult, Section } from '../components/page.js'
import { AccountWithAvatar, Caveat, DescriptionItem, RoomLink } from '../components/inline.js'
import { usePreferences, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import type { Period } from '../components/period.js'

export type Totals = Schemas['BroadcastSum']

/** The period, owner, room, and minimum length by which broadcasts are filtered. */
export interface BroadcastFilter extends Pick<Period, 'from' | 'to' | 'end'> {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  readonly minSeconds?: number | undefined
}

/** Returns the URL that downloads all results of a broadcast endpoint as a CSV file that Excel reads correctly in any language. */
export const toCsvUrl = (path: string, { end, ...selection }: BroadcastFilter, options: object): string => {
  // The page's figures end when they were loaded, but a file must have everything up to the moment of its download.
  return buildCsvUrl(path, { ...options, ...selection, to: end, wholeSeconds: true })
}

/** The API's days count everyone's time on air, so the days of one host are read as that host's own. */
const toGrouping = (by: TotalsDownloadProps['by'], { owner }: BroadcastFilter) => (by === 'day' && owner ? 'owner-day' : by)

interface TotalsDownloadProps {
  readonly by: 'owner' | 'room' | 'day' | 'owner-day'
  readonly selection: BroadcastFilter
}

/**
 * A link that downloads the broadcast totals as CSV. If the totals are grouped by owner and day, the link is labeled as a pay statement.
 */
export const TotalsDownload = ({ by, selection }: TotalsDownloadProps) => {
  const texts = useUiStrings().broadcasts
  const href = toCsvUrl('/v1/broadcasts/summary', selection, { by: toGrouping(by, selection), zone: useTimeZoneName() })
  if (by === 'owner-day') {
    return <DownloadLink label={texts.payStatement} title={texts.payStatementHint} href={href} />
  }
  return <DownloadLink kind="plain" label={texts.exports[by]} href={href} />
}

/** `to` follows the clock, so only `end` tells periods apart. */
export const keepBroadcastsOf = (selection: BroadcastFilter, options?: object) =>
  keepDataOfSelection({ ...selection, to: undefined, ...options })

/** Fetches the totals of the selected broadcasts, grouped by owner, by room, or by day in the displayed time zone. */
export const useBroadcastTotals = (by: 'owner' | 'room' | 'day', selection: BroadcastFilter, sort?: string) => {
  const { end: _end, ...filter } = selection
  const zone = useTimeZoneName()
  const query = { by: toGrouping(by, selection), ...filter, sort: sort as 'key' | undefined, zone }
  return api.useInfiniteQuery(
    'get',
    '/v1/broadcasts/summary',
    { params: { query } },
    { ...paginationOptions, ...keepBroadcastsOf(selection, { by, zone }) },
  )
}

interface TotalsSectionProps {
  readonly by: 'owner' | 'room'
  readonly title: string
  readonly selection: BroadcastFilter
}

/** Shows the totals per owner or per room, with a grand total. */
export const TotalsSection = ({ by, title, selection }: TotalsSectionProps) => {
  const { fields, rooms, onAir } = useUiStrings()
  const [{ totalsSort }] = useFilters()
  const query = useBroadcastTotals(by, selection, totalsSort)
  const loadMore = useLoadMore(query)
  // The API's rooms count everyone's time on air, which is not a figure of the selected host.
  const hidesOnAirTime = by === 'room' && selection.owner !== undefined
  const onAirNote = by === 'owner' ? onAir.includesCoHosting : hidesOnAirTime && onAir.fileIncludesEveryone
  return (
    <QueryResult query={query}>
      {(data) => (
        <Section
          title={title}
          description={flattenPages(data).some(hasOnAirTime) && onAirNote}
          actions={<TotalsDownload by={by} selection={selection} />}
        >
          <TotalsTable
            label={title}
            keyTitle={by === 'room' ? rooms.room : fields.owner}
            totals={flattenPages(data)}
            renderKey={(key) => (by === 'room' ? <RoomLink roomId={key!} /> : <OwnerLink account={key} />)}
            isComplete={!query.hasNextPage}
            isByOwner={by === 'owner'}
            hidesOnAirTime={hidesOnAirTime}
            isDisjoint={by === 'room'}
            onEnd={loadMore}
            isSortable
            hasDownload
          />
        </Section>
      )}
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
  readonly hasDownload?: boolean
  readonly onEnd?: () => void
  readonly pageSize?: number
  readonly isSortable?: boolean
  /** True if no broadcast is counted in more than one row, in which case the rows' broadcast counts can be summed. */
  readonly isDisjoint?: boolean
  /** True if each row is an account. Time on air is then not totaled, because several accounts can be on air at once. */
  readonly isByOwner?: boolean
  readonly hidesOnAirTime?: boolean
}

const statisticFields = ['viewers', 'giftsSent', 'giftCoins', 'likes'] as const
const summedFields = [
  'broadcasts',
  'seconds',
  'onAirSeconds',
  ...statisticFields,
  'withoutStatistics',
  'withoutOnAir',
  'withIdleTime',
  'uncertain',
  'stillOpen',
  'withOnAirWarnings',
  'withGaps',
  'withSeveralOwners',
] as const

type Row = Totals & { readonly isTotal?: boolean }

export const computeGrandTotal = (totals: readonly Totals[]): Row => {
  const total = Object.fromEntries(summedFields.map((name) => [name, totals.reduce((sum, row) => sum + (row[name] ?? 0), 0)]))
  const distinctSeconds = totals.reduce((sum, row) => sum + (row.distinctSeconds ?? row.seconds), 0)
  return { ...totals[0]!, ...total, distinctSeconds, isTotal: true }
}

/**
 * Returns whether the row should show viewer, gift, and like statistics, even if their values are unknown. Broadcasts that are still
 * live have no statistics yet.
 */
const hasStatistics = (sum: Totals): boolean => sum.withoutStatistics > 0 || statisticFields.some((name) => sum[name] > 0)

/** Returns whether on-air data was recorded for any of the broadcasts in the totals. */
const hasOnAirTime = ({ onAirSeconds, withoutOnAir, broadcasts }: Totals): boolean => onAirSeconds > 0 || withoutOnAir < broadcasts

/** Returns whether an account had several rooms open at once, for long enough to change a duration in minutes. */
const hasOverlap = ({ seconds, distinctSeconds = seconds }: Pick<Totals, 'seconds' | 'distinctSeconds'>): boolean =>
  seconds - distinctSeconds >= 60

const OnAirTime = ({ totals }: { readonly totals: Totals }) => (
  <Quantity value={totals.onAirSeconds} isLowerBound={totals.withoutOnAir > 0 || totals.uncertain > 0} isDuration />
)

const SeveralOwnersMark = ({ totals }: { readonly totals: Totals }) => {
  const texts = useUiStrings().broadcasts
  return totals.withSeveralOwners > 0 && <Caveat icon={Users} text={texts.severalOwners} />
}

const keyOf = ({ key, isTotal }: Row): string => (isTotal ? 'total' : `of ${key}`)

/** A table of totals with a grand total row. */
export const TotalsTable = (props: TotalsTableProps) => {
  const { label, keyTitle, totals, renderKey, isComplete, onEnd, isDisjoint, isByOwner, pageSize = 10 } = props
  const { broadcasts: texts, fields, onAir, coverage, duration } = useUiStrings()
  const totalRow = isComplete && totals.length > 1 ? computeGrandTotal(totals) : undefined
  const statisticColumn = (title: string, name: (typeof statisticFields)[number]): TableColumn<Row> => ({
    title,
    className: 'number',
    sort: `-${name}`,
    cell: (row) => (
      <>
        {name === 'giftCoins' && row.distinctSeconds !== undefined && !row.isTotal && <SeveralOwnersMark totals={row} />}
        {hasStatistics(row) ? (
          <Quantity value={row[name]} isLowerBound={row.withoutStatistics > 0} />
        ) : (
          <span className="quiet none">–</span>
        )}
      </>
    ),
  })
  const onAirColumn: TableColumn<Row> = {
    title: onAir.time,
    sort: '-onAirSeconds',
    className: 'number time',
    cell: (row) =>
      !(isByOwner && (row.isTotal || row.key === null)) && (
        <>
          {Boolean(row.withOnAirWarnings) && <Caveat text={onAir.doubtful} />}
          <OnAirTime totals={row} />
        </>
      ),
  }
  const columns: readonly TableColumn<Row>[] = [
    { title: keyTitle, sort: 'key', cell: ({ key, isTotal }) => (isTotal ? <strong>{texts.total}</strong> : renderKey(key)) },
    {
      title: texts.duration,
      sort: '-seconds',
      className: 'number time',
      cell: ({ seconds, distinctSeconds, uncertain, stillOpen, withGaps, isTotal }) => (
        <>
          {Boolean(withGaps) && <Caveat text={coverage.withGaps} />}
          {Boolean(stillOpen) && <Caveat icon={Radio} text={texts.stillOpen} />}
          <Quantity value={seconds} isLowerBound={uncertain > 0} isDuration />
          {!isTotal && hasOverlap({ seconds, distinctSeconds }) && (
            <span className="line quiet">{texts.withoutOverlaps(duration(distinctSeconds!))}</span>
          )}
        </>
      ),
    },
    ...(!props.hidesOnAirTime && totals.some(hasOnAirTime) ? [onAirColumn] : []),
    {
      title: texts.count,
      sort: '-broadcasts',
      className: 'number',
      cell: ({ broadcasts, isTotal }) => (!isTotal || isDisjoint) && <Quantity value={broadcasts} />,
    },
    statisticColumn(fields.totalViewers, 'viewers'),
    statisticColumn(fields.totalGiftsSent, 'giftsSent'),
    statisticColumn(fields.totalGiftCoins, 'giftCoins'),
    { ...statisticColumn(fields.totalLikesReceived, 'likes'), className: 'number secondary' },
  ]
  return (
    <Table
      label={label}
      columns={props.isSortable ? columns : columns.map((column) => ({ ...column, sort: undefined }))}
      sort="-seconds"
      sortParam="totalsSort"
      rows={totals}
      totalRow={totalRow}
      pageSize={pageSize}
      keyOf={keyOf}
      onEnd={onEnd}
      hasMore={!isComplete}
      hasDownload={props.hasDownload ?? false}
      emptyText={texts.empty}
    />
  )
}

interface KeyFiguresProps {
  readonly totals: Totals
  /** True if the totals are one account's share. */
  readonly isOfOneAccount: boolean
  /** Additional `DescriptionItem` elements to show with the figures. */
  readonly children?: ReactNode
}

/** The key figures of a period. */
export const KeyFigures = ({ totals, isOfOneAccount, children }: KeyFiguresProps) => {
  const { broadcasts: texts, fields, onAir, coverage, duration } = useUiStrings()
  const isPartial = totals.withoutStatistics > 0
  const openTimeMarks = (
    <>
      {Boolean(totals.withGaps) && <Caveat text={coverage.withGaps} />}
      {Boolean(totals.stillOpen) && <Caveat icon={Radio} text={texts.stillOpen} />}
    </>
  )
  return (
    <dl className="pairs figures">
      <DescriptionItem
        name={texts.duration}
        marks={openTimeMarks}
        value={<Quantity value={totals.seconds} isLowerBound={totals.uncertain > 0} isDuration />}
        note={hasOverlap(totals) ? texts.withoutOverlaps(duration(totals.distinctSeconds!)) : undefined}
      />
      <DescriptionItem
        name={onAir.time}
        marks={Boolean(totals.withOnAirWarnings) && <Caveat text={onAir.doubtful} />}
        value={hasOnAirTime(totals) && <OnAirTime totals={totals} />}
        note={isOfOneAccount ? onAir.includesCoHosting : undefined}
      />
      {children}
      <DescriptionItem name={fields.totalViewers} value={<Quantity value={totals.viewers} isLowerBound={isPartial} />} />
      <DescriptionItem
        name={fields.totalGiftCoins}
        marks={isOfOneAccount && <SeveralOwnersMark totals={totals} />}
        value={<Quantity value={totals.giftCoins} isLowerBound={isPartial} />}
      />
    </dl>
  )
}

/** Footnotes that explain the marks, and how the durations and the vendor's statistics are measured. */
export const StatisticsFootnotes = () => {
  const texts = useUiStrings().broadcasts
  return (
    <p className="quiet small">
      <span className="line">{texts.openTimeNote}</span>
      <span className="line">{texts.statisticsNote}</span>
      <span className="line">
        <Caveat icon={Radio} text={texts.live} />
        {texts.stillOpen}
      </span>
      <span className="line">
        <Caveat icon={Users} text={texts.changedHands} />
        {texts.severalOwners}
      </span>
      <span className="line">
        <Caveat text={texts.doubtful} />
        {texts.doubtfulNote}
      </span>
    </p>
  )
}

interface QuantityProps {
  readonly value: number | null | undefined
  /** Whether the true value may be higher because some of the data is unknown. */
  readonly isLowerBound?: boolean
  readonly isDuration?: boolean
}

/** Displays a number or a duration in seconds. An unknown value is shown as unknown, never as 0. */
export const Quantity = ({ value, isLowerBound = false, isDuration = false }: QuantityProps) => {
  const texts = useUiStrings().broadcasts
  const { language } = usePreferences()
  if (value === null || value === undefined || (isLowerBound && value === 0)) {
    return <span className="quiet">{texts.unknown}</span>
  }
  const figure = isDuration ? <Duration seconds={value} /> : value.toLocaleString(language)
  return isLowerBound ? (
    <span>
      <span className="quiet small">{texts.atLeast}</span> {figure}
    </span>
  ) : (
    figure
  )
}

export const OwnerLink = ({ account }: { readonly account: string | null }) => {
  const texts = useUiStrings().broadcasts
  return account === null ? <span className="quiet">{texts.unknown}</span> : <AccountWithAvatar account={account} />
}
