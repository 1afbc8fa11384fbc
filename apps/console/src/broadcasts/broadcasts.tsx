import { flattenPages, useLoadEveryPage } from '../api/pagination.js'
import { BarChart, type Bar } from '../components/bar-chart.js'
import { FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { QueryResult, Page, Section } from '../components/page.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { toLocale, usePreferences, useUiStrings } from '../preferences/preferences.js'
import { BroadcastsTable } from './broadcasts-table.js'
import {
  computeGrandTotal,
  KeyFigures,
  StatisticsFootnotes,
  TotalsDownload,
  TotalsSection,
  TotalsTable,
  useBroadcastTotals,
  type BroadcastFilter,
  type Totals,
} from './totals.js'
import { usePeriod, usePeriodName, type Period } from '../components/period.js'
import { PeriodPicker } from '../components/period-picker.js'
import { Tabs } from '../components/tabs.js'

/** Converts the minimum length in the URL from minutes to seconds. An invalid value selects all broadcasts. */
const toMinSeconds = (minutes: string | undefined): number | undefined => {
  const seconds = Math.round(Number(minutes) * 60)
  return Number.isSafeInteger(seconds) && seconds > 0 ? seconds : undefined
}

/** Shows the broadcasts of a period as totals per day, totals per owner or room, and a list. */
export const BroadcastsPage = () => {
  const { layout, broadcasts: texts, fields } = useUiStrings()
  const [search] = useFilters()
  const period = usePeriod(search)
  const { from, to, end } = period
  const selection = {
    from,
    to,
    end,
    owner: search['owner'] || undefined,
    roomId: search['roomId'] || undefined,
    minSeconds: toMinSeconds(search['minMinutes']),
  }
  return (
    <Page title={layout.broadcasts} description={texts.description} actions={<TotalsDownload by="owner-day" selection={selection} />}>
      <FilterBar>
        <PeriodPicker period={period} />
        <TextFilter name="owner" label={fields.owner} suggest="accounts" />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        <TextFilter name="minMinutes" label={texts.minMinutes} type="number" />
      </FilterBar>
      <PeriodSummary period={period} selection={selection} />
      <Tabs
        label={texts.groupBy}
        name="by"
        tabs={[
          { value: 'owner', label: texts.byOwner, content: <TotalsSection by="owner" title={texts.byOwner} selection={selection} /> },
          { value: 'room', label: texts.byRoom, content: <TotalsSection by="room" title={texts.byRoom} selection={selection} /> },
        ]}
      />
      <BroadcastsTable title={layout.broadcasts} selection={selection} />
      <StatisticsFootnotes />
    </Page>
  )
}

const zeroStatistics = { broadcasts: 0, seconds: 0, viewers: 0, giftsSent: 0, giftCoins: 0, giftSenders: 0, likes: 0 } as const
const emptyTotals = {
  ...zeroStatistics,
  stillOpen: 0,
  withOnAirWarnings: 0,
  withGaps: 0,
  withSeveralOwners: 0,
  withoutStatistics: 0,
  uncertain: 0,
  withIdleTime: 0,
  onAirSeconds: 0,
  withoutOnAir: 0,
} as const

/** Shows the period's key figures and how long rooms were open each day. The daily values appear as both a chart and a table. */
const PeriodSummary = ({ period, selection }: { readonly period: Period; readonly selection: BroadcastFilter }) => {
  const { broadcasts: texts, showAsTable, duration } = useUiStrings()
  const locale = toLocale(usePreferences().language)
  const { name, range, asOf } = usePeriodName(period)
  const query = useBroadcastTotals('day', selection)
  useLoadEveryPage(query)
  const longFormat = new Intl.DateTimeFormat(locale, { dateStyle: 'full', timeZone: 'UTC' })
  const shortFormat = new Intl.DateTimeFormat(locale, { month: 'short', day: 'numeric', timeZone: 'UTC' })
  const formatDate = (date: string | null) => longFormat.format(new Date(date!))
  const toBar = ({ key, seconds }: Totals): Bar => ({
    key: key!,
    value: seconds / 3600,
    label: shortFormat.format(new Date(key!)),
    tooltip: `${formatDate(key)}: ${duration(seconds)}`,
  })
  return (
    <QueryResult query={{ ...query, data: query.hasNextPage ? undefined : query.data }}>
      {(data) => {
        const totalsByDate = new Map(flattenPages(data).map((row) => [row.day ?? row.key, row]))
        const totals = period.dates.map((key): Totals => ({ ...emptyTotals, ...totalsByDate.get(key), key }))
        const grandTotal = computeGrandTotal(totals)
        return (
          <Section
            title={name}
            description={[range, asOf].filter(Boolean).join(' · ')}
            actions={<TotalsDownload by="day" selection={selection} />}
            isCard
          >
            <KeyFigures totals={grandTotal} isOfOneAccount={selection.owner !== undefined} />
            <CoverageLines data={data} />
            {totals.length > 1 && (
              <>
                <h3 className="divided">{texts.perDay}</h3>
                <BarChart bars={totals.map(toBar)} period={{ from: period.from, to: period.endOfDates }} formatTick={texts.hours} />
                <details>
                  <summary>{showAsTable}</summary>
                  <TotalsTable label={texts.perDay} keyTitle={texts.day} totals={totals} renderKey={formatDate} pageSize={31} isComplete />
                </details>
              </>
            )}
          </Section>
        )
      }}
    </QueryResult>
  )
}
