import { useCoverageGaps } from '../api/coverage.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

/** The times at the left and right edge of a chart, in RFC 3339 format. */
export interface ChartPeriod {
  readonly from: string
  readonly to: string
}

/** A coverage gap, with its place in a chart. */
interface GapBand {
  readonly key: string
  readonly title: string
  readonly style: { readonly left: string; readonly width: string }
}

/** Returns the coverage gaps of a chart's period, without brief restarts and resolved gaps. */
export const useGapBands = (period: ChartPeriod): readonly GapBand[] => {
  const formatTime = useTimeFormat()
  // The request has no end, because the end of a live chart moves with each render.
  const { query, gaps } = useCoverageGaps({ from: period.from })
  const [start, end] = [Date.parse(period.from), Date.parse(period.to)]
  const toPercent = (at: string): number => Math.min(100, Math.max(0, (100 * (Date.parse(at) - start)) / Math.max(1, end - start)))
  return gaps
    .filter((gap) => Date.parse(gap.from) < end && !gap.resolution)
    .map(({ from, to, cause }) => {
      const until = to ?? new Date(query.dataUpdatedAt).toISOString()
      return {
        key: `${from} ${cause}`,
        title: `${formatTime(from)} – ${formatTime(until)}`,
        style: { left: `min(${toPercent(from)}%, 100% - var(--min-gap-width))`, width: `${toPercent(until) - toPercent(from)}%` },
      }
    })
}

/** Shades the gaps. The parent element must be positioned, and span the chart's period. */
export const GapShading = ({ bands }: { readonly bands: readonly GapBand[] }) =>
  bands.map(({ key, title, style }) => <span key={key} className="coverage-gap" title={title} style={style} />)

export const GapLegend = ({ bands }: { readonly bands: readonly GapBand[] }) => {
  const { gapLegend } = useUiStrings().completeness
  return bands.length > 0 && <p className="gap-legend">{gapLegend}</p>
}
