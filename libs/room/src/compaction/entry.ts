/** Checks, before a rule's result counts, whether that result may depend on an event that compaction has removed. */
import { findCandidates } from '../attribution/match-candidates.js'
import { awaitsOkFinding } from '../attribution/missing-callbacks.js'
import { getOperationId, isRequest, notAppliedRejectionCause, wasRejectedByCheck, type Operation } from '../attribution/operation.js'
import { toProvisionalFact, type UncommittedRoomEvent } from '../decisions/decide-vendor-event.js'
import { getEarliestReadTime, isKnownBeforeRead, isRecordedSinceRead, type ReadTimes } from '../decisions/room-read.js'
import { getSharedFields, withoutUnknownSeatMode } from '../events/compare-values.js'
import type { RecordedFact, RoomEvent } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { extractReviews } from '../events/reviews.js'
import { updateEmptiedLives } from '../state/emptied-lives.js'
import { evolveRoom } from '../state/fold.js'
import type { RoomState } from '../state/room-state.js'
import { getReportedInfo, withPlausibleTime } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'
import { maxShiftMs } from '../time/windows.js'
import { continueLife } from './results.js'
import type { CachedRoom, RoomSnapshot } from './snapshot.js'

/** Thrown when a result depends on events that compaction removed. The caller should load the room's full history and try again. */
export class FullHistoryRequiredError extends Error {
  override readonly name = 'FullHistoryRequiredError'
}

/**
 * Applies new events to a room that may be compacted.
 * @throws FullHistoryRequiredError if the events concern the removed history
 */
export const evolveCachedRoom = (room: CachedRoom, events: readonly RoomEvent[]): CachedRoom => {
  const { snapshot } = room
  if (!snapshot) {
    return evolveRoom(room, events)
  }
  if (changesRemovedHistory(room, snapshot, events)) {
    throw new FullHistoryRequiredError()
  }
  return evolveRoom(room, events, { buildLife: (timeline) => continueLife(timeline, snapshot) })
}

const changesRemovedHistory = (room: RoomState, snapshot: RoomSnapshot, events: readonly RoomEvent[]): boolean => {
  const facts = events.filter(isFact).map((fact) => ({ ...fact, metadata: withPlausibleTime(fact.metadata) }))
  return (
    facts.some((fact) => mayBePlacedBy(fact, snapshot.until)) ||
    mayChangeLateness(room, snapshot, facts) ||
    refersToRemovedOperation(room, snapshot, events) ||
    events.some((event) => mayReverseOperation(room, event)) ||
    events.some((event) => extractReviews(event).length > 0) ||
    updateEmptiedLives(room.emptied, events) !== room.emptied
  )
}

/** True if the timeline may place the fact at or before `time`. */
export const mayBePlacedBy = ({ metadata: { source, occurredAt } }: RecordedFact, time: string): boolean =>
  occurredAt <= (source === 'reconciliation' ? addMilliseconds(time, maxShiftMs) : time)

const lifecycleTypes = new Set<string>(['RoomCreated', 'RoomObserved', 'RoomDestroyed'])

/**
 * A compacted owner change is `late` if a newer change of its broadcast was recorded first. A fact that is inserted before that newer
 * event can alter this, by splitting the broadcast or by explaining the owner that a check or a destroy reported.
 */
const mayChangeLateness = ({ facts }: RoomState, { last }: RoomSnapshot, newFacts: readonly RecordedFact[]): boolean =>
  facts.some(
    ({ type, revision, metadata }) =>
      revision < last.factRevision &&
      newFacts.some(
        (fact) => fact.metadata.occurredAt <= metadata.occurredAt && (lifecycleTypes.has(fact.type) || lifecycleTypes.has(type)),
      ),
  )

/**
 * Some operations count as removed once their request or their confirmation is: a destroy can change a broadcast that the snapshot has
 * passed, and the anomaly of a command that was accepted but not done cannot be found without its events. If our clock is ahead, the
 * confirmation is the older of the two.
 */
const refersToRemovedOperation = ({ operations, calls }: RoomState, { until }: RoomSnapshot, events: readonly RoomEvent[]): boolean => {
  const requestIds = new Set(calls.map(({ id }) => id))
  const isWhollyRecent = ({ requestEventId, confirmation }: Operation): boolean =>
    requestIds.has(requestEventId) && (confirmation === null || confirmation.occurredAt > until)
  const knownOperations = operations.filter(
    (operation) => (operation.kind !== 'destroy-room' && operation.cause !== notAppliedRejectionCause) || isWhollyRecent(operation),
  )
  const knownOperationIds = new Set(knownOperations.map(({ operationId }) => operationId))
  return events.some((event) => {
    const operationId = getOperationId(event)
    if (isRequest(event)) {
      knownOperationIds.add(operationId!)
    }
    return operationId !== undefined && !knownOperationIds.has(operationId)
  })
}

/**
 * True if the event rejects an operation that a fact was credited to, or may overturn a check's rejection. Either changes who caused
 * earlier facts, which compaction may have removed although their operation remains.
 */
const mayReverseOperation = ({ operations }: RoomState, event: RoomEvent): boolean => {
  const operationId = getOperationId(event)
  const operation = operationId === undefined ? undefined : operations.find((known) => known.operationId === operationId)
  if (!operation) {
    return false
  }
  const isCredited = operation.status === 'confirmed' || operation.hasCallback === true
  return wasRejectedByCheck(operation) || (event.type === 'RequestRejected' && isCredited)
}

/** The points in a room's past that a decision or a query refers to. A callback has none. */
export interface PastReferences {
  /** An operation that is looked up. */
  readonly operationId?: string | undefined
  /** An operation that is sent again, unless something has happened since its request. */
  readonly retryOf?: string | undefined
  /** Revisions since which the room must not have changed. */
  readonly revisions?: readonly number[] | undefined
  /** A read from the vendor that is compared with the facts around it. */
  readonly read?: ReadTimes
  /** How long before `read` a fact can still matter, in milliseconds. Default: 0. */
  readonly graceMs?: number
}

/** True if one of the references may lead to a removed event. */
export const needsFullHistory = (
  room: CachedRoom,
  { operationId, retryOf, revisions = [], read, graceMs = 0 }: PastReferences,
): boolean => {
  const { snapshot, operations, facts } = room
  if (!snapshot) {
    return false
  }
  const findOperation = (id: string): Operation | undefined => operations.find((operation) => operation.operationId === id)
  // Any later fact but a check proves that the room has changed, however many others were removed.
  const isUndecided = (revision: number): boolean =>
    revision <= snapshot.last.factRevision && facts.every((fact) => fact.revision <= revision || fact.type === 'RoomObserved')
  return (
    (operationId !== undefined && !findOperation(operationId)) ||
    (retryOf !== undefined && (findOperation(retryOf)?.requestedAt ?? '') <= snapshot.last.heardAt) ||
    revisions.some(isUndecided) ||
    (read !== undefined && coversRecentReport(snapshot, read, graceMs))
  )
}

const coversRecentReport = ({ lastReport }: RoomSnapshot, read: ReadTimes, graceMs: number): boolean =>
  isRecordedSinceRead(read, lastReport.revision, lastReport.recordedAt) ||
  lastReport.recordedAt > addMilliseconds(read.sentAt, -graceMs) ||
  lastReport.occurredAt > addMilliseconds(getEarliestReadTime(read), -graceMs)

/**
 * Runs a decision on a room that may be compacted.
 * @param references Without them, nothing is known about the decision, so it needs the full history.
 * @throws FullHistoryRequiredError if the full history could lead to another decision
 */
export const decideOnCachedRoom = <Decision extends { readonly events: readonly UncommittedRoomEvent[] }>(
  room: CachedRoom,
  references: PastReferences | undefined,
  decide: (state: RoomState) => Decision,
): Decision => {
  const { snapshot } = room
  if (!snapshot) {
    return decide(room)
  }
  if (!references || needsFullHistory(room, references) || (references.read && mayHideFinding(room, references.read))) {
    throw new FullHistoryRequiredError()
  }
  const decision = decide(room)
  const facts = decision.events.filter(({ event }) => isFact(event)).map(toProvisionalFact)
  if (facts.some((fact) => restsOnRemovedHistory(snapshot, fact) || mayRepeatRemovedValue(room, fact))) {
    throw new FullHistoryRequiredError()
  }
  return decision
}

/** A read is dated after the last fact that it knew, and an OK is compared with the room as it was at the time of that OK. */
const mayHideFinding = ({ facts, operations }: RoomState, read: ReadTimes): boolean =>
  !facts.some((fact) => isKnownBeforeRead(read, fact)) || operations.some(awaitsOkFinding)

/** A finding is bounded by the last report of the old value, and a callback may be the duplicate of a removed one. */
const restsOnRemovedHistory = (
  { until, claimedTimes }: RoomSnapshot,
  { metadata: { source, timeSource, occurredAt } }: RecordedFact,
): boolean => source === 'reconciliation' || timeSource === 'received' || occurredAt <= until || claimedTimes.includes(occurredAt)

/**
 * A callback that no open command has requested gets a command only if it repeats the room's last values. Those of the open life are
 * retained, but not those of earlier lives.
 */
const mayRepeatRemovedValue = ({ life, operations }: RoomState, fact: RecordedFact): boolean => {
  const candidates = findCandidates({ facts: [], operations }, { ...fact.metadata, fact, ours: true })
  if (!candidates.some(({ match }) => match === 'confirmed' || match === 'unreported')) {
    return false
  }
  if (life?.status !== 'active' || fact.type !== 'RoomUpdated') {
    return true
  }
  const info = withoutUnknownSeatMode(getReportedInfo(fact))
  return getSharedFields(info, withoutUnknownSeatMode(life.info)).length < Object.keys(info).length
}

/** Returns the room with the facts that compaction has removed. `fullRoom` may be newer, but its newer facts are left out. */
export const restoreRemovedFacts = (
  { snapshot: _snapshot, lifecycleBefore: _lifecycleBefore, ...room }: CachedRoom,
  fullRoom: RoomState,
): RoomState => ({ ...room, facts: fullRoom.facts.filter(({ revision }) => revision <= room.factRevision) })
