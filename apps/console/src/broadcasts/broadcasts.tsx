import { Download } from 'lucide-react'
import { flattenPages } from '../api/pagination.js'
import { BarChart, type Bar } from '../components/bar-chart.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Field } from '../components/form.js'
import { Button, QueryResult, Page, Section } from '../components/page.js'
import { toLocale, usePreferences, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import { BroadcastsTable } from './broadcasts-table.js'
import {
  computeGrandTotal,
  KeyFigures,
  downloadTotals,
  TotalsSection,
  TotalsTable,
  useBroadcastTotals,
  type BroadcastFilter,
  type Totals,
} from './totals.js'
import { usePeriod, usePeriodName, type Period } from './period.js'

/** Shows the broadcasts of a period as totals per day, totals per owner or room, and a list. */
export const BroadcastsPage = () => {
  const { layout, broadcasts: texts, rooms, fields } = useUiStrings()
  const [search, setFilters] = useFilters()
  const period = usePeriod(search)
  const { from, to, today, previousDate, nextDate } = period
  const by = search['by'] === 'room' ? 'room' : 'owner'
  const selection = { from, to, owner: search['owner'], roomId: search['roomId'] }
  const setDate = (date: string | undefined) => setFilters({ ...search, date })
  return (
    <Page title={layout.broadcasts} description={texts.description}>
      <FilterBar>
        <SelectFilter
          name="period"
          label={texts.period}
          options={{ '7d': texts.last7Days, ...texts.periods }}
          emptyLabel={texts.last30Days}
        />
        {previousDate && (
          <>
            <Field
              label={texts.date}
              type="date"
              max={today}
              value={search['date'] ?? today}
              onChange={({ target }) => setDate(target.value || undefined)}
            />
            <Button label={texts.previous} onClick={() => setDate(previousDate)} />
            <Button label={texts.next} onClick={() => setDate(nextDate)} disabled={!nextDate} />
          </>
        )}
        <TextFilter name="owner" label={fields.owner} suggest="accounts" />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        <SelectFilter name="by" label={texts.groupBy} options={{ room: rooms.room }} emptyLabel={fields.owner} />
      </FilterBar>
      <PeriodSummary period={period} selection={selection} />
      <TotalsSection by={by} title={by === 'room' ? texts.byRoom : texts.byOwner} selection={selection} />
      <BroadcastsTable title={layout.broadcasts} selection={selection} />
      <p className="quiet small">{texts.statisticsNote}</p>
    </Page>
  )
}

const zeroStatistics = { broadcasts: 0, seconds: 0, viewers: 0, giftsSent: 0, giftCoins: 0, giftSenders: 0, likes: 0 } as const
const emptyTotals = { ...zeroStatistics, withoutStatistics: 0, uncertain: 0, withIdleTime: 0, onAirSeconds: 0, withoutOnAir: 0 } as const

/** Shows the period's key figures, and the open time per day as a chart and as an equivalent table. */
const PeriodSummary = ({ period, selection }: { readonly period: Period; readonly selection: BroadcastFilter }) => {
  const { broadcasts: texts, downloadCsv, showAsTable, duration, room } = useUiStrings()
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
            actions={<Button kind="plain" icon={Download} label={downloadCsv} onClick={() => downloadTotals('days', totals)} />}
            isCard
          >
            <KeyFigures totals={grandTotal} />
            {totals.length > 1 && (
              <>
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
