import { GapLegend, GapShading, useGapBands, type ChartPeriod } from './coverage-gaps.js'

export interface Bar {
  readonly key: string
  readonly value: number
  /** The label on the horizontal axis. Only some of the labels are shown if there are many bars. */
  readonly label: string
  readonly tooltip: string
  readonly isHighlighted?: boolean
}

/** A phone shows every second label. */
const maxLabels = 7

/** Rounds a value up for use as the axis maximum. The result is even, so that the midpoint of the axis is a whole number too. */
const roundUpAxis = (value: number): number => {
  const step = Math.max(2, 10 ** Math.floor(Math.log10(Math.max(1, value))))
  return Math.max(step, Math.ceil(value / step) * step)
}

interface BarChartProps {
  readonly bars: readonly Bar[]
  readonly period: ChartPeriod
  readonly formatTick: (value: number) => string
}

/** A bar chart over time. It is hidden from screen readers, so callers should also show the data as a table. */
export const BarChart = ({ bars, period, formatTick }: BarChartProps) => {
  const gapBands = useGapBands(period)
  const axisMax = roundUpAxis(Math.max(...bars.map(({ value }) => value)))
  const labelStep = Math.ceil(bars.length / maxLabels)
  return (
    <div className="bar-chart" aria-hidden="true">
      <div className="y-axis">
        {[axisMax, axisMax / 2, 0].map((tick) => (
          <span key={tick}>{formatTick(tick)}</span>
        ))}
      </div>
      <div className="plot">
        <ol className="bars">
          {bars.map(({ key, value, tooltip, isHighlighted }) => (
            <li key={key} title={tooltip}>
              {value > 0 && (
                <i className={isHighlighted ? 'warn' : undefined} style={{ height: `max(2px, ${(100 * value) / axisMax}%)` }} />
              )}
            </li>
          ))}
        </ol>
        <GapShading bands={gapBands} />
      </div>
      <div className="x-axis">
        {bars.map(({ key, label }, index) => (
          <span key={key} className={Math.floor(index / labelStep) % 2 === 1 ? undefined : 'minor'}>
            {index % labelStep === Math.floor(labelStep / 2) && label}
          </span>
        ))}
      </div>
      <GapLegend bands={gapBands} />
    </div>
  )
}
