import type { ExportFilter, RoomOwners } from '#audit/export'
import { readOwnerships, type RoomTimeline } from '#ledger'
import { getTrailSpan, readLookupSpan } from '#ledger/coverage'
import { findSegmentAt, wasOwnerAt, type OwnerTrailItem } from '#room'

type Period = Pick<ExportFilter, 'from' | 'to'>

/** States who owned a room in a period. Released verifiers reject an event outside the filter, so the export cannot include that fact. */
export const readRoomOwners = async (timeline: RoomTimeline, period: Period): Promise<RoomOwners> => {
  const ownerships = await readOwnershipsOfPeriod(timeline, period)
  const items = ownerships.map(({ to: account, since, sinceWithin, until, untilWithin, eventId, possible }) => ({
    account,
    since,
    sinceWithin,
    until,
    untilWithin,
    eventId,
    possible,
  }))
  return items.length === 0 ? { items } : { items, ...(await readRelevantPeriod(timeline, period)) }
}

const readOwnershipsOfPeriod = async (timeline: RoomTimeline, { from = '', to }: Period): Promise<readonly OwnerTrailItem[]> => {
  const { segments } = timeline
  const startSegment = findSegmentAt(segments, from)
  const firstSegment = Math.max(
    0,
    segments.slice(0, startSegment).findLastIndex(({ hasOwnerships }) => hasOwnerships),
  )
  const at = to && new Date(Date.parse(to) - 1).toISOString()
  const trail = (await Array.fromAsync(readOwnerships(timeline, { at, firstSegment }))).flat()
  const inPeriod = trail.filter((item) => (item.since ?? item.sinceWithin!.by) > from || wasOwnerAt(item, from) !== 'no')
  return inPeriod.length > 0 ? inPeriod : trail.slice(-1)
}

/** As in a lookup, the first owner is in doubt since the last fact before the period, and so is a period after the room's end. */
const readRelevantPeriod = async (timeline: RoomTimeline, { from, to }: Period): Promise<Omit<RoomOwners, 'items'>> => {
  const createdAt = getTrailSpan(timeline, new Date().toISOString()).from
  const start = from === undefined ? createdAt : Math.max(createdAt, (await readLookupSpan(timeline, from)).from)
  const end = timeline.room.life?.destroyedAt ?? ''
  const endsInPeriod = end > (from ?? '') && (to === undefined || end < to)
  return { from: start === -Infinity ? undefined : new Date(start).toISOString(), to: endsInPeriod ? end : undefined }
}
