import { flattenPages } from '../api/pagination.js'
import { BarChart, type Bar } from '../components/bar-chart.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { DateField } from '../components/date-field.js'
import { Button, QueryResult, Page, Section } from '../components/page.js'
import { toLocale, usePreferences, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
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
import { usePeriod, usePeriodName, type Period } from './period.js'

/** Converts the minimum length in the URL from minutes to seconds. An invalid value selects all broadcasts. */
const toMinSeconds = (minutes: string | undefined): number | undefined => {
  const seconds = Math.round(Number(minutes) * 60)
  return Number.isSafeInteger(seconds) && seconds > 0 ? seconds : undefined
}

/** Shows the broadcasts of a period as totals per day, totals per owner or room, and a list. */
export const BroadcastsPage = () => {
  const { layout, broadcasts: texts, rooms, fields } = useUiStrings()
  const [search, setFilters] = useFilters()
  const period = usePeriod(search)
  const { from, to, today, previousDate, nextDate } = period
  const by = search['by'] === 'room' ? 'room' : 'owner'
  const selection = {
    from,
    to,
    owner: search['owner'] || undefined,
    roomId: search['roomId'] || undefined,
    minSeconds: toMinSeconds(search['minMinutes']),
  }
  const setDate = (date: string | undefined) => setFilters({ ...search, date })
  return (
    <Page title={layout.broadcasts} description={texts.description} actions={<TotalsDownload by="owner-day" selection={selection} />}>
      <FilterBar>
        <SelectFilter
          name="period"
          label={texts.period}
          options={{ '7d': texts.last7Days, ...texts.periods }}
          emptyLabel={texts.last30Days}
        />
        {previousDate && (
          <>
            <DateField label={texts.date} max={today} value={period.date} onChange={setDate} />
            <Button label={texts.previous} onClick={() => setDate(previousDate)} />
            <Button label={texts.next} onClick={() => setDate(nextDate)} disabled={!nextDate} />
          </>
        )}
        <TextFilter name="owner" label={fields.owner} suggest="accounts" />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        <TextFilter name="minMinutes" label={texts.minMinutes} type="number" />
        <SelectFilter name="by" label={texts.groupBy} options={{ room: rooms.room }} emptyLabel={fields.owner} />
      </FilterBar>
      <PeriodSummary period={period} selection={selection} />
      {/* The key discards the previous grouping's rows, which would otherwise appear under the new title while it loads. */}
      <TotalsSection key={by} by={by} title={by === 'room' ? texts.byRoom : texts.byOwner} selection={selection} />
      <BroadcastsTable title={layout.broadcasts} selection={selection} />
      <StatisticsFootnotes />
    </Page>
  )
}

const zeroStatistics = { broadcasts: 0, seconds: 0, viewers: 0, giftsSent: 0, giftCoins: 0, giftSenders: 0, likes: 0 } as const
const emptyTotals = { ...zeroStatistics, withoutStatistics: 0, uncertain: 0, withIdleTime: 0, onAirSeconds: 0, withoutOnAir: 0 } as const

/** Shows the period's key figures and how long rooms were open each day. The daily values appear as both a chart and a table. */
const PeriodSummary = ({ period, selection }: { readonly period: Period; readonly selection: BroadcastFilter }) => {
  const { broadcasts: texts, showAsTable, duration, room, onAir } = useUiStrings()
  const locale = toLocale(usePreferences().language)
  const zoneName = useTimeZoneName()
  const { name, range } = usePeriodName(period)
  const query = useBroadcastTotals('day', selection)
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
    <QueryResult query={query}>
      {(data) => {
        const totalsByDate = new Map(flattenPages(data).map((row) => [row.key, row]))
        const totals = period.dates.map((key): Totals => totalsByDate.get(key) ?? { ...emptyTotals, key })
        const grandTotal = computeGrandTotal(totals)
        return (
          <Section
            title={name}
            description={`${range} · ${room.timeZoneHint(zoneName)}`}
            actions={<TotalsDownload by="day" selection={selection} />}
            isCard
          >
            <KeyFigures totals={grandTotal} onAirNote={selection.owner && onAir.includesEveryone} />
            {totals.length > 1 && (
              <>
                <h3 className="divided">{texts.perDay}</h3>
                <BarChart bars={totals.map(toBar)} formatTick={texts.hours} />
                <details>
                  <summary>{showAsTable}</summary>
                  <TotalsTable label={texts.perDay} keyTitle={texts.day} totals={totals} renderKey={formatDate} isComplete />
                </details>
              </>
            )}
          </Section>
        )
      }}
    </QueryResult>
  )
}
