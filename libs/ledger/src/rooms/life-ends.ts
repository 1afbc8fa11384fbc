import { yieldIfBusy } from '#async'
import { groupByRoomLife, buildSegmentTimeline, type RecordedFact, type RoomLifeSpan } from '#room'
import type { RoomTimeline } from './timeline/room-timeline.js'

/** Describes how one life of a room (one use of its room ID) ended. */
export interface RoomLifeEnd {
  readonly life: number
  readonly end: NonNullable<RoomLifeSpan<RecordedFact>['end']>
  /** The last fact that took effect. It is a `RoomDestroyed` event, unless the room was created again without a reported destruction. */
  readonly lastFact: RecordedFact
}

/** Returns how each finished life of the room (one use of its room ID) ended, in chronological order. */
export const readRoomLifeEnds = async ({ roomId, segments, reader }: RoomTimeline): Promise<readonly RoomLifeEnd[]> => {
  const ends: RoomLifeEnd[] = []
  for (const segment of segments.filter(({ types }) => types.includes('RoomDestroyed') || types.includes('RoomCreated'))) {
    const { facts } = await reader.readSegment(roomId, segment)
    await yieldIfBusy()
    const lives = groupByRoomLife([...segment.snapshot.earlierFacts, ...buildSegmentTimeline(segment.snapshot, facts)])
    ends.push(...lives.flatMap(({ life, end, placed }) => (end ? [{ life, end, lastFact: placed.at(-1)!.fact }] : [])))
  }
  return ends
}
