/** Detects that a room was re-created even though its create callback was lost. The evidence is a second destroy callback. */
import type { RoomEventMetadata } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'

/** The fields of an event that show whether the room existed. */
interface LifeEvidence extends Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'source' | 'operationId'> {
  readonly type: string
  readonly exists?: boolean | undefined
}

/** Two reports that a room ended count as the same event if they are at most this far apart. The tolerance allows for clock skew. */
export const sameEndToleranceMs = 60_000

const isMuchLater = (time: string, earlier: string): boolean => Date.parse(time) - Date.parse(earlier) > sameEndToleranceMs

/**
 * True if this event is a second destroy callback, and therefore proves that the room was re-created. For example, a room that is destroyed
 * at 10:00 and again at 11:00 must have been created in between. The callback must have an `EventTime`. Without one, it could simply be a
 * delayed report of the first destruction.
 * @param endedAt When the room was previously destroyed, or undefined if compaction has removed that event.
 */
export const provesRoomWasRecreated = ({ type, source, timeSource, occurredAt }: LifeEvidence, endedAt: string | undefined): boolean => {
  const isTimedDestroy = type === 'RoomDestroyed' && source === 'callback' && timeSource === 'eventTime'
  return isTimedDestroy && (endedAt === undefined || isMuchLater(occurredAt, endedAt))
}

/**
 * True if the event shows that a destroyed room exists again. A command's OK finding does not, because it is dated by the response, which
 * can follow the room's end. If the ledger had the room as ended, a finding without an operation precedes it.
 */
export const showsReopening = (evidence: LifeEvidence): boolean =>
  evidence.type === 'RoomObserved' && evidence.exists !== false && !(isOkFinding(evidence) && evidence.operationId !== undefined)

type SortedFacts = readonly { readonly summary: LifeEvidence }[]

/**
 * Finds the first event of a broadcast whose create callback was lost. Such a broadcast is detected when a second destroy callback arrives.
 * @param start The index of the first event after the room was previously destroyed.
 * @returns The event's index, or undefined if there is no second destroy callback. The search stops at a `RoomCreated` event, or at a
 * reconciliation check that found the room.
 */
export const findStartOfUnreportedLife = (sorted: SortedFacts, start: number, endedAt: string | undefined): number | undefined => {
  for (let index = start; index < sorted.length; index += 1) {
    const { summary } = sorted[index]!
    if (summary.type === 'RoomCreated' || showsReopening(summary)) {
      return undefined
    }
    if (provesRoomWasRecreated(summary, endedAt)) {
      return findFirstFact(sorted, start, index)
    }
  }
  return undefined
}

/**
 * Returns the index of the first event of a re-created room. It scans backward from the second destroy callback, and stops at the last
 * event that shows that the room did not exist.
 */
const findFirstFact = (sorted: SortedFacts, start: number, destroyIndex: number): number => {
  const destroyedAt = sorted[destroyIndex]!.summary.occurredAt
  let first = destroyIndex
  for (let index = destroyIndex - 1; index >= start; index -= 1) {
    const { type, exists, occurredAt } = sorted[index]!.summary
    // Stop at an event that shows that the room did not exist. The exception is a reconciliation check just before the destroy callback.
    // That check saw the same destruction, and sorts first only because of clock skew.
    if (type === 'RoomDestroyed' || (exists === false && isMuchLater(destroyedAt, occurredAt))) {
      break
    }
    if (exists !== false) {
      first = index
    }
  }
  return first
}
