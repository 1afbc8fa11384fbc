import { yieldIfBusy } from '#async'
import { isRoomNotFound } from '#live-engine'
import {
  createFirstSnapshot,
  updateEmptiedLives,
  foldIntoOperations,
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

const eventsPerBatch = 200

/**
 * Returns the same `life` and `operations` as `foldRoom`, but works in short time slices, so that a long stream does not delay callbacks.
 * @param stored All events of the room's stream, in stream order.
 */
export const foldRoomWithoutBlocking = async (stored: readonly RecordedEvent[]): Promise<Pick<RoomState, 'life' | 'operations'>> => {
  const facts: RecordedFact[] = []
  let operations: RoomState['operations'] = []
  let emptied: RoomState['emptied']
  for (let offset = 0; offset < stored.length; offset += eventsPerBatch) {
    await yieldIfBusy()
    const events = readRoomEvents(stored.slice(offset, offset + eventsPerBatch), isRoomNotFound)
    operations = foldIntoOperations(operations, events)
    emptied = updateEmptiedLives(emptied, events)
    facts.push(...events.filter(isFact).map(toInMemoryFact))
  }

  const builder = new SegmentBuilder([], createFirstSnapshot(emptied ?? initialLifecycle), defaultFactsPerSegment)
  await builder.addInBatches(facts)
  const { segments, lastEvents } = await builder.finish()
  const { life } = getRoomStateInSegment(segments, segments.length - 1, lastEvents.facts, undefined).state
  return { life, operations }
}
