import type { RecordedFact, RoomEvent } from '../events.js'
import { maxTimestamp, summarizeFact, placeFacts, type PlacedFact } from '../timeline.js'
import type { RoomState } from '../room-state.js'

/** A room, made ready for those that look for anomalies. */
export interface AnomalySearchInput extends Pick<RoomState, 'facts' | 'operations' | 'calls' | 'firstRevision' | 'snapshot'> {
  /** The facts in the order in which they count, with the life of each. */
  readonly placed: readonly PlacedFact<RecordedFact>[]
}

export const toAnomalySearchInput = (state: RoomState): AnomalySearchInput => ({
  ...state,
  placed: placeFacts(state.facts, summarizeFact, state.snapshot?.from).map(timedAsPlaced),
})

/** A fact with the time at which it counts. */
const timedAsPlaced = (placed: PlacedFact<RecordedFact>): PlacedFact<RecordedFact> => {
  const { fact, at } = placed
  return { ...placed, fact: { ...fact, metadata: { ...fact.metadata, occurredAt: at } } }
}

/** The times of an odd event. @param otherRecordedAt of the other event that shows it */
export const getAnomalyTimes = ({ metadata: { occurredAt, recordedAt } }: RoomEvent, otherRecordedAt = recordedAt) => ({
  occurredAt,
  recordedAt,
  knownAt: maxTimestamp(recordedAt, otherRecordedAt),
})
