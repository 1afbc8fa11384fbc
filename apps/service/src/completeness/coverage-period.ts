import type { FastifyRequest } from 'fastify'
import type { RoomLedger } from '#ledger'
import { getTrailEnd, getTrailSpan, readCheckedLookupSpan, readLifeSpan, toTimeSpan } from '#ledger/coverage'
import type { TimeSpan } from '#room'
import { checkRoomId } from '../audit/validation.js'
import type { CoveragePeriodRule } from './coverage-rules.js'
import { readQueryTime, readSelectedPeriod, type RawQuery } from './route-rules.js'

/** Returns the period whose gaps a response reports, or undefined if the request has no valid room ID. */
export const readCoveragePeriod = async (
  request: FastifyRequest,
  rule: CoveragePeriodRule,
  ledger: RoomLedger,
  now: string,
): Promise<TimeSpan | undefined> => {
  const query = request.query as RawQuery
  const at = readQueryTime(query, 'at') ?? undefined
  const knownAt = readQueryTime(query, 'knownAt') ?? undefined
  const selected = toTimeSpan(readSelectedPeriod(query))
  const range = { ...selected, to: Math.min(selected.to, ...[at, knownAt].map((time) => (time ? Date.parse(time) + 1 : Infinity))) }
  if (rule === 'range' || rule === 'restores') {
    return range
  }
  const roomId = (request.params as RawQuery)['roomId'] ?? query['roomId']
  if (typeof roomId !== 'string' || checkRoomId(roomId)) {
    return undefined
  }
  if (rule === 'life' || (rule === 'on-air' && at !== undefined)) {
    return readLifeSpan(ledger, roomId, { at, knownAt }, now)
  }
  return ledger.queryTimeline(roomId, async (timeline) => {
    if (rule === 'lookup') {
      return readCheckedLookupSpan(timeline, { at, now }, ledger.unchangedChecks)
    }
    const trail = getTrailSpan(timeline, at ?? getTrailEnd(timeline.room.life, now))
    return rule === 'trail' ? trail : fillOpenEnds(range, trail)
  })
}

/** A range that lies wholly outside the trail stays as it is, because the room ID may have been used then. */
const fillOpenEnds = (range: TimeSpan, trail: TimeSpan): TimeSpan => ({
  from: range.from === -Infinity && trail.from < range.to ? trail.from : range.from,
  to: range.to === Infinity && range.from < trail.to ? trail.to : range.to,
})
