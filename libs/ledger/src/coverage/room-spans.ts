// The periods in which a missed callback could change what the ledger says about one room.
import { buildSegmentTimeline, findSegmentAt, type Life, type PointInTimeFilter, type TimeSpan } from '#room'
import { readRoomAsOf } from '../rooms/room-as-of.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import type { RoomTimeline } from '../rooms/timeline/room-timeline.js'
import type { UnchangedRoomCache } from '../rooms/unchanged-checks.js'

/** Returns the period from the room's last fact up to and including `at`. */
export const readLookupSpan = async ({ roomId, segments, reader }: RoomTimeline, at: string): Promise<TimeSpan> => {
  const segment = segments[findSegmentAt(segments, at)]!
  const { facts } = await reader.readSegment(roomId, segment)
  const lastFact = [...segment.snapshot.earlierFacts, ...buildSegmentTimeline(segment.snapshot, facts)].findLast((fact) => fact.at <= at)
  return { from: lastFact ? Date.parse(lastFact.at) : -Infinity, to: Date.parse(at) + 1 }
}

/**
 * Like `readLookupSpan`, but a lookup without `at` starts at the last check that confirmed the owner. Only the latest check is remembered,
 * so using it for a fixed time would change that lookup's result at the next check.
 */
export const readCheckedLookupSpan = async (
  timeline: RoomTimeline,
  { at, now }: { readonly at: string | undefined; readonly now: string },
  checks: UnchangedRoomCache,
): Promise<TimeSpan> => {
  if (at !== undefined) {
    return readLookupSpan(timeline, at)
  }
  const [span, check] = await Promise.all([readLookupSpan(timeline, now), checks.get(timeline.roomId, 'room')])
  const checkedAt = check?.fields.includes('owner') ? (check.checkedAt ?? check.observedAt) : undefined
  return checkedAt !== undefined && checkedAt <= now ? { ...span, from: Math.max(span.from, Date.parse(checkedAt)) } : span
}

/**
 * Returns the period from the room's first creation up to and including `end`. It has no start if the creation was not reported. The time
 * between two lives belongs to it, because the room ID may have been used then.
 */
export const getTrailSpan = ({ segments }: RoomTimeline, end: string): TimeSpan => {
  const { firstFactType, firstFactAt } = segments[0]!
  return { from: firstFactType === 'RoomCreated' ? Date.parse(firstFactAt!) : -Infinity, to: Date.parse(end) + 1 }
}

/** Returns when the whole trail ends: at the last destroy, or now if the room is live. An unreported destroy counts at its upper bound. */
export const getTrailEnd = (latestLife: Life | undefined, now: string): string => latestLife?.destroyedAt ?? now

/** Returns the period whose changes make up a room's state: its life until the requested time. It has no start if the creation was not reported. */
export const readLifeSpan = async (ledger: RoomLedger, roomId: string, asOf: PointInTimeFilter, now: string): Promise<TimeSpan> => {
  const [requestedTime] = [asOf.at, asOf.knownAt].filter((time) => time !== undefined).toSorted()
  const { life } =
    requestedTime === undefined
      ? await ledger.loadCurrent(roomId)
      : await ledger.queryTimeline(roomId, async (timeline) => (await readRoomAsOf(timeline, asOf)).state)
  const createdAt = life?.origin === 'created' ? life.createdAt : null
  return { from: createdAt === null ? -Infinity : Date.parse(createdAt), to: Date.parse(requestedTime ?? getTrailEnd(life, now)) + 1 }
}
