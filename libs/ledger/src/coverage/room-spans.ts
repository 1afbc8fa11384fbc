// The periods in which a missed callback could change what the ledger says about one room.
import { buildSegmentTimeline, findSegmentAt, type TimeSpan } from '#room'
import type { RoomTimeline } from '../reading/timeline/room-timeline.js'

const readSegmentFacts = async ({ roomId, segments, reader }: RoomTimeline, index: number) => {
  const segment = segments[index]!
  const { facts } = await reader.readSegment(roomId, segment)
  return [...segment.snapshot.earlierFacts, ...buildSegmentTimeline(segment.snapshot, facts)]
}

/** Returns the period from the room's last fact up to and including `at`. */
export const readLookupSpan = async (timeline: RoomTimeline, at: string): Promise<TimeSpan> => {
  const facts = await readSegmentFacts(timeline, findSegmentAt(timeline.segments, at))
  const lastFact = facts.findLast((fact) => fact.at <= at)
  return { from: lastFact ? Date.parse(lastFact.at) : -Infinity, to: Date.parse(at) + 1 }
}

/**
 * Returns the period from the room's creation up to and including `at`. It has no start if the creation was not reported. A destroy does
 * not end it, because the room ID may have been used again.
 */
export const readTrailSpan = async (timeline: RoomTimeline, at: string): Promise<TimeSpan> => {
  const [firstFact] = await readSegmentFacts(timeline, 0)
  return { from: firstFact?.fact.type === 'RoomCreated' ? Date.parse(firstFact.at) : -Infinity, to: Date.parse(at) + 1 }
}
