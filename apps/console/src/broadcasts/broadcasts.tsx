import { flattenPages } from '../api/pagination.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Field } from '../components/form.js'
import { Button, QueryResult, Page, Section } from '../components/page.js'
import { usePreferences, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import { BroadcastsTable } from './broadcasts-table.js'
import {
  formatDuration,
  roundPreservingTotal,
  downloadTotals,
  TotalsSection,
  TotalsTable,
  useBroadcastTotals,
  type BroadcastFilter,
  type Totals,
} from './totals.js'
import { usePeriod } from './period.js'

/** Shows the broadcasts of a period as totals per day, totals per owner or room, and a list. */
export const BroadcastsPage = () => {
  const { layout, broadcasts: texts, room, rooms, fields } = useUiStrings()
  const [search, setFilters] = useFilters()
  const { from, to, dates, today, previousDate, nextDate } = usePeriod(search)
  const by = search['by'] === 'room' ? 'room' : 'owner'
  const selection = { from, to, owner: search['owner'], roomId: search['roomId'] }
  const setDate = (date: string | undefined) => setFilters({ ...search, date })
  return (
    <Page title={layout.broadcasts}>
      <FilterBar>
        <SelectFilter name="period" label={texts.period} options={texts.periods} emptyLabel={texts.last30Days} />
        {search['period'] && (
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
      <p className="quiet">
        {room.timeZoneHint(useTimeZoneName())}. {texts.statisticsNote}
      </p>
      {dates.length > 1 && <DailyTotals dates={dates} selection={selection} />}
      <TotalsSection by={by} title={by === 'room' ? texts.byRoom : texts.byOwner} selection={selection} />
      <BroadcastsTable title={layout.broadcasts} selection={selection} />
    </Page>
  )
}

const zeroStatistics = { broadcasts: 0, seconds: 0, viewers: 0, giftsSent: 0, giftCoins: 0, giftSenders: 0, likes: 0 } as const
const emptyTotals = { ...zeroStatistics, withoutStatistics: 0, uncertain: 0, withIdleTime: 0, onAirSeconds: 0, withoutOnAir: 0 } as const

/** Shows the broadcast time per day as a chart and as an equivalent table. */
const DailyTotals = ({ dates, selection }: { readonly dates: readonly string[]; readonly selection: BroadcastFilter }) => {
  const { broadcasts: texts, downloadCsv, showAsTable } = useUiStrings()
  const { language } = usePreferences()
  const query = useBroadcastTotals('day', selection)
  const format = new Intl.DateTimeFormat(language === 'en' ? 'en-GB' : 'zh-CN', { dateStyle: 'full', timeZone: 'UTC' })
  const formatLabel = (date: string | null) => format.format(new Date(date!))
  return (
    <QueryResult query={query}>
      {(data) => {
        const totalsByDate = new Map(flattenPages(data).map((row) => [row.key, row]))
        const totals = dates.map((key): Totals => totalsByDate.get(key) ?? { ...emptyTotals, key })
        return (
          <Section
            title={texts.perDay}
            actions={<Button kind="plain" label={downloadCsv} onClick={() => downloadTotals('days', totals)} />}
          >
            <DailyChart totals={totals} formatLabel={formatLabel} />
            <details>
              <summary>{showAsTable}</summary>
              <TotalsTable label={texts.perDay} keyTitle={texts.day} totals={totals} renderKey={formatLabel} isComplete />
            </details>
          </Section>
        )
      }}
    </QueryResult>
  )
}

/** A chart of the broadcast time per day. It is hidden from screen readers, which get the same data as a table. */
const DailyChart = ({
  totals,
  formatLabel,
}: {
  readonly totals: readonly Totals[]
  readonly formatLabel: (date: string | null) => string
}) => {
  const longest = Math.max(...totals.map(({ seconds }) => seconds)) || 1
  const seconds = roundPreservingTotal(totals.map((row) => row.seconds))
  return (
    <ol className={totals.length > 7 ? 'days many' : 'days'} aria-hidden="true">
      {totals.map(({ key }, index) => (
        <li key={key} title={`${formatLabel(key)}: ${formatDuration(seconds[index]!)}`}>
          <span>{seconds[index]! > 0 && formatDuration(seconds[index]!).slice(0, -3)}</span>
          <i style={{ height: `${(100 * seconds[index]!) / longest}%` }} />
          <span>{Number(key!.slice(-2))}</span>
        </li>
      ))}
    </ol>
  )
}
