import { getInitialLifecycle } from '../state/emptied-lives.js'
import type { RecordedFact, RoomEvent } from '../events/events.js'
import type { RoomFacts, RoomState } from '../state/room-state.js'
import { buildRoomTimeline, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'
import { maxTimestamp } from '../time/timestamps.js'

/** The input shared by all anomaly detectors. It is computed once from the room's state. */
export interface AnomalySearchInput extends RoomFacts, Pick<RoomState, 'operations' | 'calls' | 'firstRevision'> {
  /** The vendor-reported events in the order they occurred, each with its broadcast number. */
  readonly placed: readonly RoomTimelineEntry<RecordedFact>[]
}

export const toAnomalySearchInput = (state: RoomState): AnomalySearchInput => ({
  ...state,
  placed: buildRoomTimeline(state.facts, summarizeFact, getInitialLifecycle(state)).map(withEffectiveTime),
})

/** Returns a copy of a timeline entry in which the event's `occurredAt` is replaced by the entry's effective time (`at`). */
export const withEffectiveTime = (placed: RoomTimelineEntry<RecordedFact>): RoomTimelineEntry<RecordedFact> => {
  const { fact, at } = placed
  return { ...placed, fact: { ...fact, metadata: { ...fact.metadata, occurredAt: at } } }
}

/**
 * Returns the timestamps of an anomalous event. `knownAt` is the time by which all the evidence had been recorded.
 * @param otherRecordedAt The recording time of the other event in the evidence, if there is one.
 */
export const getAnomalyTimes = ({ metadata: { occurredAt, recordedAt } }: RoomEvent, otherRecordedAt = recordedAt) => ({
  occurredAt,
  recordedAt,
  knownAt: maxTimestamp(recordedAt, otherRecordedAt),
})
