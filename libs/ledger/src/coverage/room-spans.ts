// The periods in which a missed callback could change what the ledger says about one room.
import { buildSegmentTimeline, findSegmentAt, type TimeSpan } from '#room'
import type { RoomTimeline } from '../reading/timeline/room-timeline.js'

/** Returns the period from the room's last fact up to and including `at`. */
export const readLookupSpan = async ({ roomId, segments, reader }: RoomTimeline, at: string): Promise<TimeSpan> => {
  const segment = segments[findSegmentAt(segments, at)]!
  const { facts } = await reader.readSegment(roomId, segment)
  const lastFact = [...segment.snapshot.earlierFacts, ...buildSegmentTimeline(segment.snapshot, facts)].findLast((fact) => fact.at <= at)
  return { from: lastFact ? Date.parse(lastFact.at) : -Infinity, to: Date.parse(at) + 1 }
}

/**
 * Returns the period from the room's creation up to and including `at`. It has no start if the creation was not reported. A destroy does
 * not end it, because the room ID may have been used again.
 */
export const getTrailSpan = ({ segments }: RoomTimeline, at: string): TimeSpan => {
  const { firstFactType, firstFactAt } = segments[0]!
  return { from: firstFactType === 'RoomCreated' ? Date.parse(firstFactAt!) : -Infinity, to: Date.parse(at) + 1 }
}
