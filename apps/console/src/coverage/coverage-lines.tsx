import { Link } from '@tanstack/react-router'
import { mergeSpans } from '#room'
import { findCoveredSince, findGapPeriod, type GapPeriod } from '../api/completeness.js'
import { useCoverageGaps } from '../api/coverage.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

interface CoverageLinesProps {
  /** The data of the query whose figures or trail the lines stand beside. */
  readonly data: unknown
  readonly mentionsResolved?: boolean
}

/** Says which past gaps affect a query's result, and whether its period starts before coverage began. */
export const CoverageLines = ({ data, mentionsResolved }: CoverageLinesProps) => {
  const texts = useUiStrings().coverage
  const formatTime = useTimeFormat()
  const period = findGapPeriod(data)
  const coveredSince = findCoveredSince(data)
  return (
    <>
      <GapLine data={data} />
      {mentionsResolved && period && <ResolvedGaps period={period} />}
      {coveredSince && <p className="quiet small">{texts.coveredSince(formatTime(coveredSince))}</p>}
    </>
  )
}

/** Sums up the past gaps of a query's period in one line. A gap that continues is in `OutageBanner`. */
export const GapLine = ({ data }: CoverageLinesProps) => {
  const period = findGapPeriod(data)
  return period && <PastGaps period={period} />
}

/** Says which periods a restore has removed from a list of the ledger's own records, such as commands. */
export const RestoreGapLine = ({ data }: CoverageLinesProps) => {
  const period = findGapPeriod(data)
  return period && <PastGaps period={period} isOfRestores />
}

const ResolvedGaps = ({ period }: { readonly period: GapPeriod }) => {
  const texts = useUiStrings().coverage
  const count = useCoverageGaps(period).gaps.filter(({ resolution }) => resolution).length
  return (
    count > 0 && (
      <p className="quiet small">
        {texts.resolvedGaps(count)}{' '}
        <Link to="/coverage" search={{ ...period }}>
          {texts.viewResolutions}
        </Link>
      </p>
    )
  )
}

const PastGaps = ({ period, isOfRestores }: { readonly period: GapPeriod; readonly isOfRestores?: boolean }) => {
  const texts = useUiStrings().coverage
  const formatTime = useTimeFormat()
  const gaps = useCoverageGaps(period).gaps.filter(({ cause }) => !isOfRestores || cause === 'restored')
  const { pastGap, pastGaps } = isOfRestores ? texts.lostRecords : texts
  const spans = mergeSpans(
    gaps.flatMap(({ from, to, resolution }) => (to === null || resolution ? [] : [{ from: Date.parse(from), to: Date.parse(to) }])),
  )
  const latest = spans.at(-1)
  if (!latest) {
    return null
  }
  const [from, to] = [formatTime(new Date(latest.from).toISOString()), formatTime(new Date(latest.to).toISOString())]
  return (
    <p className="gap-line unsure small">
      {spans.length === 1 ? pastGap(from, to) : pastGaps(spans.length, from, to)}{' '}
      <Link to="/coverage" search={{ ...period }}>
        {texts.viewGaps}
      </Link>
    </p>
  )
}
