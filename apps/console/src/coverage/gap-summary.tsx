import { Link } from '@tanstack/react-router'
import { sumGapSeconds } from '#room'
import type { GapPeriod } from '../api/completeness.js'
import { useCoverageGaps, type CoverageGap } from '../api/coverage.js'
import { TextLines } from '../components/page.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

const maxListedGaps = 3

/** Says when and why callbacks may have been missed in a period, and links to the full list. */
export const GapSummary = ({ period }: { readonly period: GapPeriod }) => {
  const { coverage: texts, duration } = useUiStrings()
  const formatTime = useTimeFormat()
  const { query, gaps } = useCoverageGaps(period)
  const toSpan = ({ from, to }: GapPeriod | CoverageGap) => ({
    from: from ? Date.parse(from) : -Infinity,
    to: to ? Date.parse(to) : query.dataUpdatedAt,
  })
  // The seconds in a response's `coverageGaps` would include brief restarts.
  const seconds = sumGapSeconds(gaps.map(toSpan), toSpan(period))
  const lines = gaps
    .slice(-maxListedGaps)
    .toReversed()
    .map(({ from, to, cause }) => texts.gap(formatTime(from), to && formatTime(to), getFieldLabel(texts.causes, cause)))
  return (
    <>
      <TextLines lines={[seconds > 0 ? texts.mayHaveMissedFor(duration(seconds)) : texts.mayHaveMissed, ...lines]} />
      <Link to="/coverage" search={{ ...period }}>
        {gaps.length > maxListedGaps ? texts.viewAllGaps(gaps.length) : texts.viewGaps}
      </Link>
    </>
  )
}
