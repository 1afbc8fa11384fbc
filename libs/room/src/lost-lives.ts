/** Detects that a room was re-created even though its create callback was lost. The evidence is a second destroy callback. */
import type { RoomEventMetadata } from './events.js'

/** The fields of an event that show whether the room existed. */
interface LifeEvidence extends Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'source'> {
  readonly type: string
  readonly exists?: boolean | undefined
}

/** Two reports that a room ended count as the same event if they are at most this far apart. The tolerance allows for clock skew. */
const sameEndToleranceMs = 60_000

const isMuchLater = (time: string, earlier: string): boolean => Date.parse(time) - Date.parse(earlier) > sameEndToleranceMs

/**
 * True if this event is a second destroy callback that proves the room was re-created in between. Only the vendor's `EventTime` counts as
 * proof, because a late receipt time may just be a delayed callback about the first destruction.
 * @param endedAt when the room was previously destroyed; undefined if compaction has removed that event
 */
export const provesRoomWasRecreated = ({ type, source, timeSource, occurredAt }: LifeEvidence, endedAt: string | undefined): boolean => {
  const isTimedDestroy = type === 'RoomDestroyed' && source === 'callback' && timeSource === 'eventTime'
  return isTimedDestroy && (endedAt === undefined || isMuchLater(occurredAt, endedAt))
}

type SortedFacts = readonly { readonly summary: LifeEvidence }[]

/**
 * Finds the first event of a room that was re-created without a create callback. A second destroy callback reveals such a re-creation.
 * @param start the index of the first event after the room was previously destroyed
 * @returns the event's index, or undefined if no second destroy callback occurs before the room is next created or found by reconciliation
 */
export const findUnreportedRecreationIndex = (sorted: SortedFacts, start: number, endedAt: string | undefined): number | undefined => {
  for (let index = start; index < sorted.length; index += 1) {
    const { summary } = sorted[index]!
    if (summary.type === 'RoomCreated' || (summary.type === 'RoomObserved' && summary.exists !== false)) {
      return undefined
    }
    if (provesRoomWasRecreated(summary, endedAt)) {
      return findFirstFact(sorted, start, index)
    }
  }
  return undefined
}

/** Scans backward from a destroy callback to the last evidence that the room was gone. The re-created room's events start after that. */
const findFirstFact = (sorted: SortedFacts, start: number, destroyIndex: number): number => {
  const destroyedAt = sorted[destroyIndex]!.summary.occurredAt
  let first = destroyIndex
  for (let index = destroyIndex - 1; index >= start; index -= 1) {
    const { type, exists, occurredAt } = sorted[index]!.summary
    // Skip a reconciliation check that found no room just before the destroy callback. Both describe the same destruction, and their
    // timestamps come from different clocks.
    if (type === 'RoomDestroyed' || (exists === false && isMuchLater(destroyedAt, occurredAt))) {
      break
    }
    if (exists !== false) {
      first = index
    }
  }
  return first
}
