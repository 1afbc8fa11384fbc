import type { ReactNode } from 'react'
import { Time, useTimeFormat } from '../preferences/preferences.js'
import { GapLegend, GapShading, useGapBands } from './coverage-gaps.js'
import { getAccountColorStyle } from './inline.js'

/** A period on a timeline. The times are in RFC 3339 format. */
export interface TimelineSpan {
  readonly from: string
  readonly to: string
  /** Whether the period is uncertain, in which case its bar is drawn with a hatched pattern. */
  readonly isUncertain?: boolean
}

export interface TimelineLane {
  readonly key: string
  readonly label: ReactNode
  /** The account whose color is used for the bars. If omitted, the bars are gray. */
  readonly account?: string
  /** A note shown at the end of the lane, such as the lane's total duration. */
  readonly note?: ReactNode
  /** The periods, in chronological order. */
  readonly spans: readonly TimelineSpan[]
}

interface TimelineProps extends Pick<TimelineSpan, 'from' | 'to'> {
  /** The timeline's accessible name. */
  readonly label: string
  readonly lanes: readonly TimelineLane[]
}

/** Two bars are merged if the distance between them is less than this fraction of the timeline's width. */
const minVisibleGap = 0.004

const mergeCloseSpans = (spans: readonly TimelineSpan[], minGapMs: number): readonly TimelineSpan[] => {
  const merged: TimelineSpan[] = []
  for (const span of spans) {
    const last = merged.at(-1)
    if (last && last.isUncertain === span.isUncertain && Date.parse(span.from) - Date.parse(last.to) < minGapMs) {
      merged[merged.length - 1] = { ...last, to: span.to }
    } else {
      merged.push(span)
    }
  }
  return merged
}

/** Draws periods as bars in labeled lanes. Every bar has a minimum width, so even the shortest period stays visible. */
export const Timeline = ({ label, from, to, lanes }: TimelineProps) => {
  const formatTime = useTimeFormat()
  const gapBands = useGapBands({ from, to })
  const lengthMs = Math.max(1, Date.parse(to) - Date.parse(from))
  const toPercent = (at: string): number => (100 * (Date.parse(at) - Date.parse(from))) / lengthMs
  return (
    <figure className="timeline">
      <ol aria-label={label}>
        {lanes.map(({ key, label: laneLabel, account, note, spans }) => (
          <li key={key} style={account === undefined ? undefined : getAccountColorStyle(account)}>
            <span className="cut">{laneLabel}</span>
            <span className="track">
              {mergeCloseSpans(spans, lengthMs * minVisibleGap).map((span) => (
                <i
                  key={`${span.from} ${span.to}`}
                  className={span.isUncertain ? 'unsure' : account === undefined ? 'neutral' : undefined}
                  title={`${formatTime(span.from)} – ${formatTime(span.to)}`}
                  style={{
                    left: `min(${toPercent(span.from)}%, 100% - var(--min-bar-width))`,
                    width: `${toPercent(span.to) - toPercent(span.from)}%`,
                  }}
                />
              ))}
              <GapShading bands={gapBands} />
            </span>
            <span className="note">{note}</span>
          </li>
        ))}
      </ol>
      <GapLegend bands={gapBands} />
      <figcaption className="apart">
        <Time at={from} />
        <Time at={to} />
      </figcaption>
    </figure>
  )
}
