import type { Schemas } from '../api/client.js'
import { BarChart } from '../components/bar-chart.js'
import { Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useShortTimeFormat, useUiStrings } from '../preferences/preferences.js'

type Minute = Schemas['CallbackReport']['minutes'][number]

const minuteMs = 60_000

/** A callback is highlighted as slow if it arrives more than this long after the change it reports. Users would notice such a delay. */
const slowMs = 5_000
const isSlow = ({ maxDelayMs }: Minute): boolean => (maxDelayMs ?? 0) > slowMs

const countCallbacks = ({ results }: Minute): number => Object.values(results).reduce((sum, count) => sum + count, 0)
const sumCallbacks = (minutes: readonly Minute[]): number => minutes.reduce((sum, minute) => sum + countCallbacks(minute), 0)

export const callbackResultLabel = (names: Readonly<Record<string, string>>, result: string): string => names[result] ?? result

interface CallbackActivityProps {
  readonly report: Pick<Schemas['CallbackReport'], 'minutes' | 'recent'>
  /** When the report was fetched, in Unix milliseconds. */
  readonly fetchedAt: number
}

/** Shows the number, results, and delay of callbacks per minute, as a chart and as an equivalent table. */
export const CallbackActivity = ({ report: { minutes, recent }, fetchedAt }: CallbackActivityProps) => {
  const { callbacks: texts, showAsTable } = useUiStrings()
  const formatMinute = useShortTimeFormat()
  const minutesByTime = new Map(minutes.map((minute) => [Date.parse(minute.at), minute]))
  const current = Math.floor(fetchedAt / minuteMs)
  const lastHour = Array.from({ length: 60 }, (_, index): Minute => {
    const start = (current - 59 + index) * minuteMs
    return minutesByTime.get(start) ?? { at: new Date(start).toISOString(), results: {}, maxDelayMs: null }
  })
  const formatResults = ({ results }: Minute) =>
    Object.entries(results)
      .map(([result, count]) => `${callbackResultLabel(texts.resultNames, result)}: ${count}`)
      .join(', ')
  const formatDelay = ({ maxDelayMs }: Minute) => (maxDelayMs === null ? '–' : texts.seconds(maxDelayMs / 1000))
  const bars = lastHour.map((minute) => ({
    key: minute.at,
    value: countCallbacks(minute),
    label: formatMinute(minute.at).replace(/ UTC.*/, ''),
    tooltip: `${formatMinute(minute.at)}: ${countCallbacks(minute)}. ${texts.maxDelay}: ${formatDelay(minute)}`,
    isHighlighted: isSlow(minute),
  }))
  const columns: readonly TableColumn<Minute>[] = [
    { title: texts.minute, cell: ({ at }) => formatMinute(at) },
    { title: texts.count, className: 'number', cell: countCallbacks },
    { title: texts.results, cell: formatResults },
    { title: texts.maxDelay, className: 'number', cell: formatDelay },
  ]
  return (
    <Section title={texts.lastHour} isCard>
      <div>
        <p className="result">{texts.recentCounts(sumCallbacks(lastHour.slice(-5)), sumCallbacks(lastHour))}</p>
        <p className="quiet">
          {texts.lastReceived}: <Time at={recent[0]?.at} />
        </p>
      </div>
      <BarChart bars={bars} period={{ from: lastHour[0]!.at, to: new Date((current + 1) * minuteMs).toISOString() }} formatTick={String} />
      {lastHour.some(isSlow) && <p className="unsure small">{texts.slowLegend(slowMs / 1000)}</p>}
      <details>
        <summary>{showAsTable}</summary>
        <Table label={texts.lastHour} columns={columns} rows={minutes.toReversed()} keyOf={({ at }) => at} />
      </details>
    </Section>
  )
}
