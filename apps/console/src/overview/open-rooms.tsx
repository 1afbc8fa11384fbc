import { api } from '../api/client.js'
import { BarChart } from '../components/bar-chart.js'
import { Select } from '../components/form.js'
import { QueryResult, Section } from '../components/page.js'
import { usePeriod } from '../components/period.js'
import { Table, type TableColumn } from '../components/table.js'
import { useFormat, useMinuteFormat, useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { formatNumber } from '../texts/format.js'

interface OpenRoomsChartProps {
  readonly periodName: string
  readonly onPeriodChange: (periodName: string) => void
}

/** Charts the largest number of rooms that were open at once, per hour or per day. */
export const OpenRoomsChart = ({ periodName, onPeriodChange }: OpenRoomsChartProps) => {
  const { overview: texts, broadcasts, history, showAsTable } = useUiStrings()
  const { from, end, kind } = usePeriod({ period: periodName })
  const step = kind === 'last30Days' ? 'day' : 'hour'
  const params = { query: { from, to: end, step, zone: useTimeZoneName() } } as const
  const query = api.useQuery('get', '/v1/broadcasts/series', { params }, { refetchInterval: 60_000 })
  const formatMinute = useMinuteFormat()
  const labelFormat = useFormat(kind === 'day' ? { timeStyle: 'short' } : { month: 'short', day: 'numeric' })
  const formatLabel = (start: string) => labelFormat.format(new Date(start))
  const formatStep = step === 'day' ? formatLabel : formatMinute
  const columns: readonly TableColumn<NonNullable<typeof query.data>['items'][number]>[] = [
    { title: history.time, cell: ({ start }) => formatStep(start) },
    { title: texts.peak, className: 'number', cell: ({ peakOpen }) => formatNumber(peakOpen) },
    { title: texts.started, className: 'number', cell: ({ started }) => formatNumber(started) },
  ]
  return (
    <Section
      title={texts.openRooms}
      actions={
        <Select
          aria-label={broadcasts.period}
          value={periodName}
          options={{ day: texts.today, '7d': broadcasts.last7Days, '': broadcasts.last30Days }}
          onChange={({ target }) => onPeriodChange(target.value)}
        />
      }
      isCard
    >
      <QueryResult query={query}>
        {({ items }) => {
          const peak = items.reduce((highest, item) => (item.peakOpen > highest.peakOpen ? item : highest))
          const bars = items.map(({ start, peakOpen }) => ({
            key: start,
            value: peakOpen,
            label: formatLabel(start),
            tooltip: `${formatStep(start)}: ${formatNumber(peakOpen)}`,
          }))
          const pastSteps = items.filter(({ start }) => Date.parse(start) <= query.dataUpdatedAt).toReversed()
          return (
            <>
              <p className="quiet small">
                {peak.peakOpen === 0 ? broadcasts.empty : texts.peakSummary(peak.peakOpen, formatStep(peak.start))}
              </p>
              <BarChart bars={bars} period={{ from, to: end }} formatTick={formatNumber} />
              <details>
                <summary>{showAsTable}</summary>
                <Table
                  label={texts.openRooms}
                  columns={columns}
                  rows={pastSteps}
                  keyOf={({ start }) => start}
                  pageSize={12}
                  hasExternalSearch
                />
              </details>
            </>
          )
        }}
      </QueryResult>
    </Section>
  )
}
