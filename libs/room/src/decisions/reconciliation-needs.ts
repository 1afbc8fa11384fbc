/** Decides when a room needs another reconciliation check. */
import type { Outcome, RecordedFact, RoomEvent } from '../events/events.js'
import { contradicts } from '../events/compare-values.js'
import type { Life, RoomState } from '../state/room-state.js'
import { findLastRecordedFact } from '../state/fold.js'
import { addMilliseconds } from '../time/timestamps.js'
import { estimateErrorMs, getVendorRequestTime } from '../time/vendor-time.js'

/** True if the room's events contradict each other and no reconciliation check has been recorded since. */
export const needsReconciliation = (state: RoomState): boolean =>
  state.life?.status === 'destroyed' ? hasChangedAfterDestroy(state, state.life) : state.life !== undefined && isMissingAtVendor(state)

const hasChangedAfterDestroy = ({ facts }: RoomState, { destroyedBy }: Life): boolean => {
  const destroyIndex = facts.findLastIndex(({ id }) => id === destroyedBy[0])
  const changes = facts.slice(destroyIndex + 1).filter(({ type }) => type !== 'RoomDestroyed' && type !== 'RoomObserved')
  const lastChangeRevision = findLastRecordedFact(changes).factRevision
  return lastChangeRevision >= 0 && !facts.some(({ type, revision }) => type === 'RoomObserved' && revision > lastChangeRevision)
}

/**
 * True if the vendor rejected a command with "room not found" although the ledger shows the room as active. Returns false if a later event
 * resolves the conflict: either a reconciliation check, or a `RoomCreated` event that occurred after the request.
 */
const isMissingAtVendor = ({ calls, operations, facts }: RoomState): boolean => {
  const rejection = calls.findLast((call): call is RoomEvent & Outcome => call.deniesRoom === true)
  const operation = operations.find(({ operationId }) => operationId === rejection?.data.operationId)
  if (!rejection || !operation) {
    return false
  }
  const explainsRejection = ({ type, revision, metadata }: RecordedFact): boolean =>
    revision > rejection.revision &&
    (type === 'RoomObserved' || (type === 'RoomCreated' && metadata.occurredAt >= getVendorRequestTime(operation)))
  return !facts.some(explainsRejection)
}

/** True if only a check can tell which of the room's events is right. A late callback can end the conflict first. */
export const hasOpenConflict = (state: RoomState): boolean => {
  const lastCheck = state.facts.findLast(({ type }) => type === 'RoomObserved')
  const factsBeforeCheck = lastCheck ? state.facts.filter(({ metadata }) => metadata.occurredAt <= lastCheck.metadata.occurredAt) : []
  return (
    needsReconciliation(state) ||
    factsBeforeCheck.some(({ id, revision }) => revision > lastCheck!.revision && needsRepeatReconciliation(state, id))
  )
}

/**
 * True if a new fact contradicts a check that it precedes by no more than the error of the check's time. For example, a check at 10:00:01
 * found Anna as the owner, and a callback dated 10:00:00 then reports Ben. Only another check can tell which is newer.
 */
export const needsRepeatReconciliation = ({ life, facts }: Pick<RoomState, 'life' | 'facts'>, factId: string): boolean => {
  const fact = facts.find(({ id }) => id === factId)
  if (!life || !fact || !contradicts({ ...life, exists: life.status === 'active' }, fact)) {
    return false
  }
  const { occurredAt, clockOffsetMs = 0 } = fact.metadata
  return facts.some(({ type, data, revision, metadata }) => {
    if (type !== 'RoomObserved' || revision > fact.revision || metadata.occurredAt < occurredAt || !contradicts(data, fact)) {
      return false
    }
    // A check is dated after the facts before it, so a fact from the future moves it past its real time.
    const justBefore = addMilliseconds(metadata.occurredAt, -1)
    const wasMoved = facts.some((earlier) => earlier.revision < revision && earlier.metadata.occurredAt === justBefore)
    const checkedAt = wasMoved ? Date.parse(metadata.recordedAt) + clockOffsetMs : Date.parse(metadata.occurredAt)
    return checkedAt - Date.parse(occurredAt) <= estimateErrorMs
  })
}
