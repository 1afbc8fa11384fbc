import type { FastifyRequest } from 'fastify'
import type { RoomLedger } from '#ledger'
import { toTimeSpan, type Coverage } from '#ledger/coverage'
import { isBriefRestart, isResolved, selectNotableGaps, sumGapSeconds } from '#room'
import type { CompletenessMarks } from '../common/completeness.js'
import { readCoveragePeriod } from './coverage-period.js'
import { readQueryTime, readSelectedPeriod, type CompletenessRules, type RawQuery } from './route-rules.js'

interface CoverageMarks extends Pick<CompletenessMarks, 'coverageGaps' | 'resolvedGaps' | 'coveredSince'> {
  /** How many of the gaps are not worth mentioning to a person. */
  readonly negligibleGaps?: number
  /** The period whose gaps were counted, as an ISO 8601 interval. */
  readonly interval?: string
}

const formatIntervalEnd = (time: number): string => (Number.isFinite(time) ? new Date(time).toISOString() : '..')

export interface CoverageMarkDeps {
  readonly coverage: Coverage
  readonly ledger: RoomLedger
  readonly now: () => string
}

/** Returns the marks for the coverage gaps in the period of a request. The request has not been validated yet. */
export const findCoverageMarks = async (
  request: FastifyRequest,
  { coveragePeriod }: CompletenessRules,
  { coverage, ledger, now }: CoverageMarkDeps,
): Promise<CoverageMarks> => {
  if (!coveragePeriod) {
    return {}
  }
  const query = request.query as RawQuery
  const requestedAt = readQueryTime(query, 'at')
  const requestTime = now()
  const at = requestedAt ?? requestTime
  const { since } = coverage
  const isOfOwnRecords = coveragePeriod === 'restores'
  const earliestTime = readSelectedPeriod(query).from ?? requestedAt
  const coveredSince = !isOfOwnRecords && since !== null && (earliestTime ?? since) < since ? since : undefined
  // A room is read only if the ledger has any gap.
  const hasAnyGap = coverage.findGaps(toTimeSpan({})).length > 0
  const period = hasAnyGap ? await readCoveragePeriod(request, coveragePeriod, ledger, requestTime) : undefined
  if (!period) {
    return { coveredSince }
  }
  const allGaps = coverage.findGaps(period).filter(({ cause }) => !isOfOwnRecords || cause === 'restored')
  if (allGaps.length === 0) {
    return { coveredSince }
  }
  const gaps = allGaps.filter((gap) => !isResolved(gap))
  const resolvedGaps = allGaps.length - gaps.length || undefined
  const interval = [period.from, period.to > Date.parse(requestTime) ? Infinity : period.to].map(formatIntervalEnd).join('/')
  if (gaps.length === 0) {
    return { coveredSince, resolvedGaps, interval }
  }
  const seconds = sumGapSeconds(gaps, { ...period, to: Math.min(period.to, Date.parse(now())) })
  return {
    coveredSince,
    resolvedGaps,
    interval,
    coverageGaps: { count: gaps.length, seconds, briefRestarts: gaps.filter(isBriefRestart).length },
    negligibleGaps: gaps.length - selectNotableGaps(gaps, Date.parse(at)).length,
  }
}
