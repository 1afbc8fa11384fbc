import type { FastifyRequest } from 'fastify'
import type { RoomLedger } from '#ledger'
import { getTrailEnd, getTrailSpan, readCheckedLookupSpan, toTimeSpan, type Coverage } from '#ledger/coverage'
import { isBriefRestart, isResolved, selectNotableGaps, sumGapSeconds, type TimeSpan } from '#room'
import { checkRoomId } from '../audit/validation.js'
import type { CompletenessMarks } from '../common/completeness.js'
import { readQueryTime, type CompletenessRules, type RawQuery } from './route-rules.js'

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
  const [from, to, requestedAt] = ['from', 'to', 'at'].map((name) => readQueryTime(query, name))
  const requestTime = now()
  const at = requestedAt ?? requestTime
  const { since } = coverage
  const isOfOwnRecords = coveragePeriod === 'restores'
  const coveredSince = !isOfOwnRecords && since !== null && (from ?? requestedAt ?? since) < since ? since : undefined
  // A list of operations can also begin at its parameter `since`.
  let period: TimeSpan = toTimeSpan({ from: from ?? readQueryTime(query, 'since'), to })
  // A room is read only if the ledger has any gap.
  if ((coveragePeriod === 'trail' || coveragePeriod === 'lookup') && coverage.findGaps(period).length > 0) {
    const roomId = (request.params as RawQuery)['roomId'] ?? query['roomId']
    if (typeof roomId !== 'string' || checkRoomId(roomId)) {
      return {}
    }
    period = await ledger.queryTimeline(roomId, async (timeline) =>
      coveragePeriod === 'trail'
        ? getTrailSpan(timeline, requestedAt ?? getTrailEnd(timeline.room.life, at))
        : readCheckedLookupSpan(timeline, { at: requestedAt ?? undefined, now: requestTime }, ledger.unchangedChecks),
    )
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
