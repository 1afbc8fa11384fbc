import type { FastifyRequest } from 'fastify'
import type { RoomLedger } from '#ledger'
import { getTrailSpan, readLookupSpan, toTimeSpan, type Coverage } from '#ledger/coverage'
import { selectNotableGaps, sumGapSeconds, type TimeSpan } from '#room'
import { checkRoomId } from '../audit/validation.js'
import type { CompletenessMarks } from '../common/completeness.js'
import { readQueryTime, type CompletenessRules, type RawQuery } from './route-rules.js'

interface CoverageMarks extends Pick<CompletenessMarks, 'coverageGaps'> {
  /** How many of the gaps are not worth mentioning to a person. */
  readonly briefRestarts?: number
}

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
  const at = readQueryTime(query, 'at') ?? now()
  let period: TimeSpan = toTimeSpan({ from: readQueryTime(query, 'from'), to: readQueryTime(query, 'to') })
  // A room is read only if the ledger has any gap.
  if (coveragePeriod !== 'range' && coverage.findGaps(period).length > 0) {
    const roomId = (request.params as RawQuery)['roomId'] ?? query['roomId']
    if (typeof roomId !== 'string' || checkRoomId(roomId)) {
      return {}
    }
    const readSpan = coveragePeriod === 'trail' ? getTrailSpan : readLookupSpan
    period = await ledger.queryTimeline(roomId, async (timeline) => readSpan(timeline, at))
  }
  const gaps = coverage.findGaps(period)
  if (gaps.length === 0) {
    return {}
  }
  return {
    coverageGaps: { count: gaps.length, seconds: sumGapSeconds(gaps, { ...period, to: Math.min(period.to, Date.parse(now())) }) },
    briefRestarts: gaps.length - selectNotableGaps(gaps, Date.parse(at)).length,
  }
}
