import { forEachWithoutBlocking } from '#async'
import { isRoomNotFound } from '#live-engine'
import {
  createFirstSnapshot,
  updateEmptiedLives,
  evolveOperations,
  getRoomStateInSegment,
  initialLifecycle,
  isFact,
  readRoomEvents,
  toInMemoryFact,
  type RecordedFact,
  type RoomState,
} from '#room'
import type { RecordedEvent } from '#store'
import { defaultFactsPerSegment, SegmentBuilder } from '../rooms/timeline/segment-builder.js'

/**
 * Returns the same `life` and `operations` as `foldRoom`, but works in short time slices, so that a long stream does not delay callbacks.
 * @param stored All events of the room's stream, in stream order.
 */
export const foldRoomWithoutBlocking = async (stored: readonly RecordedEvent[]): Promise<Pick<RoomState, 'life' | 'operations'>> => {
  const facts: RecordedFact[] = []
  let operations: RoomState['operations'] = []
  let emptied: RoomState['emptied']
  await forEachWithoutBlocking(stored, (storedEvent) => {
    const event = readRoomEvents([storedEvent], isRoomNotFound)[0]!
    operations = evolveOperations(operations, event)
    emptied = updateEmptiedLives(emptied, [event])
    if (isFact(event)) {
      facts.push(toInMemoryFact(event))
    }
  })

  const builder = new SegmentBuilder([], createFirstSnapshot(emptied ?? initialLifecycle), defaultFactsPerSegment)
  await builder.addInBatches(facts)
  const { segments, lastEvents } = await builder.finish()
  const { life } = getRoomStateInSegment(segments, segments.length - 1, lastEvents.facts, undefined).state
  return { life, operations }
}
