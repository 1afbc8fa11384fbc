/** Decides what to record after a reconciliation check, and when a room needs another check. */
import { clockToleranceMs, decideVendorEvent, ledgerActor, toProvisionalFact, type UncommittedRoomEvent } from './decide.js'
import { matchesErasedValue } from './erased-values.js'
import type { Fact, Outcome, RecordedFact, RoomEvent, RoomInfo } from './events.js'
import {
  getContradictedFields,
  getFieldsConfirmedBy,
  getRequestedFields,
  getSharedFields,
  isSameValue,
  type ObservedRoom,
} from './evidence.js'
import { isOperationOpen, type Operation } from './operations.js'
import { wasRecreated, type CreateTimes } from './recreated-room.js'
import { FullHistoryRequiredError, type Life, type RoomState } from './room-state.js'
import { findLastRecordedFact, foldFacts } from './room.js'
import {
  addMilliseconds,
  getReportedInfo,
  getReportedOwners,
  isPlausibleTime,
  maxTimestamp,
  maxVendorClockLeadMs,
  buildRoomTimeline,
  summarizeFact,
} from './timeline.js'

/** A reconciliation check that found an active room unchanged, and therefore stored no events. */
export interface UnchangedRoomObservation {
  readonly observedAt: string
  /** The names of the fields in the vendor's response, including `owner`. */
  readonly fields: readonly string[]
}

/** The result of reading a room from the vendor in a reconciliation check. */
export interface Observation extends ObservedRoom, CreateTimes {
  readonly roomId: string
  readonly owner?: string
  /** When the request was sent to the vendor, according to our clock. */
  readonly observedAt: string
  /** The time on the vendor's clock. It is set only if our clock is far ahead, and then dates the events instead of `observedAt`. */
  readonly vendorTime?: string | undefined
  /** The operation that this reconciliation check is meant to resolve, if any. */
  readonly operationId?: string
  /** The most recent reconciliation check that found no change. Any change found now must have happened after that check. */
  readonly previousCheck?: UnchangedRoomObservation | undefined
  /** Returns a deterministic event ID for `name`. Each event from the same reconciliation check must use a different name. */
  readonly eventId: (name: string) => string
}

/**
 * Decides what to store for a reconciliation check: an event for each change that no callback reported, followed by `RoomObserved`.
 *
 * An event may be recorded while the request to the vendor is in flight. If the check contradicts that event and would sort after it,
 * nothing is stored. The vendor's response may be stale, so the caller should check again.
 *
 * Nothing is stored in the following cases either, unless an operation is waiting for the result:
 * - The check finds nothing new, and `needsReconciliation` is false for the room.
 * - The room was created, destroyed, or checked again while the request was in flight.
 *
 * @throws FullHistoryRequiredError if the state is compacted and the decision needs older events
 */
export const decideObservation = (state: RoomState, observation: Observation): readonly UncommittedRoomEvent[] => {
  const lostEvents = decideLostLifeChange(state, observation)
  const current = lostEvents.length > 0 ? withEarlierEvents(state, lostEvents) : state
  const decided = [...lostEvents, ...decideCheckFacts(current, withoutErasedText(current, observation))]
  // Computing the earliest possible time of a change requires the full history, because compaction may have removed the last event that
  // reported the old value.
  if (state.snapshot && (decided.length > 0 || !state.facts.some(({ metadata }) => metadata.recordedAt < observation.observedAt))) {
    throw new FullHistoryRequiredError()
  }
  return decided
}

/**
 * Ends the open life if the vendor's room was created after it began. No `RoomCreated` is stored, because the lost callback would begin a
 * third life if it arrived after all.
 */
const decideLostLifeChange = (state: RoomState, observation: Observation): readonly UncommittedRoomEvent[] => {
  const { roomId, createdAt, observedAt } = observation
  const isOvertaken = state.heardAt >= observedAt
  if (createdAt === undefined || isOvertaken || !isPlausibleTime(createdAt, observedAt) || !wasRecreated(state, observation)) {
    return []
  }
  if (state.snapshot) {
    throw new FullHistoryRequiredError()
  }
  const previousCheck = moveBeforeCreateTime(observation.previousCheck, createdAt)
  const decideAt = (occurredAt: string, fact: Fact, cause?: Operation): readonly UncommittedRoomEvent[] =>
    decideVendorEvent(state, {
      ...describeFinding(state, { ...observation, previousCheck }, fact, occurredAt),
      id: observation.eventId(`lost ${fact.type}`),
      ours: false,
      ...(cause && { operationId: cause.operationId }),
    })
  const destroy = state.operations.find((operation) => isDestroyProvenBy(state, operation, observation))
  const end = decideAt(addMilliseconds(createdAt, -1), { type: 'RoomDestroyed', data: { roomId, cause: null } }, destroy)

  // The check normally begins the new life. If callbacks about that life have already arrived, it must begin before them.
  const firstNewFact = state.facts.find(({ metadata }) => metadata.occurredAt > createdAt)
  if (!firstNewFact || firstNewFact.type === 'RoomObserved') {
    return end
  }
  return [
    ...end,
    ...decideAt(addMilliseconds(firstNewFact.metadata.occurredAt, -1), { type: 'RoomObserved', data: { roomId, exists: true } }),
  ]
}

/** True for an accepted destroy if the vendor's room was created after it. That room's existence does not contradict the destroy. */
export const isDestroyProvenBy = (state: RoomState, { kind, status, requestedAt }: Operation, observation: Observation): boolean => {
  const { createdAt, observedAt } = observation
  if (kind !== 'destroy-room' || status !== 'accepted' || createdAt === undefined || !isPlausibleTime(createdAt, observedAt)) {
    return false
  }
  // `CreateTime` is rounded down to a whole second.
  return requestedAt < addMilliseconds(createdAt, 1000) && wasRecreated(state, observation)
}

/** `CreateTime` is rounded down, so a check in that second can still have seen the previous life. It counts from just before that life's end. */
const moveBeforeCreateTime = (check: UnchangedRoomObservation | undefined, createdAt: string): UnchangedRoomObservation | undefined => {
  const beforeEnd = addMilliseconds(createdAt, -2)
  const isInThatSecond = check && check.observedAt > beforeEnd && check.observedAt < addMilliseconds(createdAt, 1000)
  return isInThatSecond ? { ...check, observedAt: beforeEnd } : check
}

/** Returns the state as if the events had been recorded before the check began. */
const withEarlierEvents = (state: RoomState, events: readonly UncommittedRoomEvent[]): RoomState => {
  const facts = events.map(toProvisionalFact).map((fact) => ({ ...fact, metadata: { ...fact.metadata, recordedAt: state.heardAt } }))
  return { ...state, ...foldFacts([...state.facts, ...facts], undefined, state.emptied) }
}

/** The vendor still has the text that an erasure changed in an active room. It stays erased, unless a command has just set it. */
const withoutErasedText = ({ life, operations }: RoomState, observation: Observation): Observation => {
  const { info } = observation
  if (!info || life?.status !== 'active') {
    return observation
  }
  const isRequested = (field: keyof RoomInfo): boolean =>
    operations.some((operation) => isOperationOpen(operation) && operation.parameters[field] === info[field])
  const fields = getSharedFields(info, life.info).filter(
    (field) => matchesErasedValue(life.info[field], info[field]) && !isRequested(field),
  )
  return { ...observation, info: { ...info, ...Object.fromEntries(fields.map((field) => [field, life.info[field]])) } }
}

/** Returns the fields that all events of a reconciliation check share. */
const describeFinding = (state: RoomState, { previousCheck, createdAt }: Observation, fact: Fact, occurredAt: string) => {
  const occurredAfter = computeOccurredAfter(state, fact, occurredAt, previousCheck)
  return {
    fact,
    occurredAt,
    timeSource: 'observed',
    ...(occurredAfter !== undefined && { occurredAfter }),
    ...(fact.type === 'RoomObserved' && createdAt !== undefined && { roomCreatedAt: createdAt }),
    source: 'reconciliation',
    actor: ledgerActor,
  } as const
}

const decideCheckFacts = (state: RoomState, observation: Observation): readonly UncommittedRoomEvent[] => {
  const { observedAt, operationId } = observation
  const operation = state.operations.find((candidate) => candidate.operationId === operationId)
  const occurredAt = getCheckEventTime(state, observation)
  const concurrentFacts = state.facts.filter(({ metadata }) => metadata.recordedAt >= observedAt)
  if (concurrentFacts.some((fact) => fact.metadata.occurredAt <= occurredAt && contradicts(observation, fact))) {
    return []
  }
  return deriveFacts(state, observation, concurrentFacts).flatMap((fact) => {
    const resolvesOperation = operation && (fact.type === 'RoomObserved' || getFieldsConfirmedBy(operation, fact).length > 0)
    return decideVendorEvent(state, {
      ...describeFinding(state, observation, fact, occurredAt),
      id: observation.eventId(fact.type),
      // A change found by reconciliation may be the result of a pending operation, even if the check ran for another reason.
      ours: operationId === undefined,
      ...(resolvesOperation && { operationId: operation.operationId }),
    })
  })
}

/**
 * Returns the `occurredAt` time for a reconciliation check. The check must sort after all events that were recorded before it started, even
 * if the vendor's clock is ahead of ours. For example, if the vendor dated `RoomCreated` 10:00:02 and we then check at 10:00:01, the check
 * is dated 10:00:02.001. Otherwise, the check would appear to belong to an earlier broadcast.
 */
const getCheckEventTime = ({ facts }: RoomState, { observedAt, vendorTime }: Observation): string => {
  const time = vendorTime ?? observedAt
  const limit = addMilliseconds(observedAt, maxVendorClockLeadMs)
  const newest = facts.findLast(({ metadata }) => metadata.recordedAt < observedAt && metadata.occurredAt <= limit)
  return newest && newest.metadata.occurredAt >= time ? addMilliseconds(newest.metadata.occurredAt, 1) : time
}

/**
 * Returns the events to store for a reconciliation check.
 * @param concurrentFacts The events that were recorded while the request to the vendor was in flight. They may be newer than the response,
 * so the check never overrides them.
 */
const deriveFacts = (state: RoomState, observation: Observation, concurrentFacts: readonly RecordedFact[]): readonly Fact[] => {
  const { roomId, exists, owner, info, operationId } = observation
  const life = state.life?.status === 'active' ? state.life : undefined
  const isSuperseded = concurrentFacts.some(({ type }) => type === 'RoomCreated' || type === 'RoomDestroyed' || type === 'RoomObserved')
  const missedChanges = isSuperseded || !life ? [] : findMissedChanges(life, observation, concurrentFacts)
  const hasNewInformation =
    missedChanges.length > 0 || needsReconciliation(state) || (exists && (!life || revealsUnknownValue(life, observation)))
  // If the reconciliation check found nothing new, store the observation only when an operation is waiting for the result.
  if (operationId === undefined && (isSuperseded || !hasNewInformation)) {
    return []
  }
  return [
    ...missedChanges,
    { type: 'RoomObserved', data: { roomId, exists, ...(owner !== undefined && { owner }), ...(info && { info }) } },
  ]
}

/**
 * True if the vendor's response includes a field that the ledger had no value for. This does not prove that the field changed, so the value
 * is stored in `RoomObserved` without a separate change event.
 */
const revealsUnknownValue = (life: Life, { owner, info = {} }: Observation): boolean =>
  (owner !== undefined && life.owner === null) || getSharedFields(info, info).some((field) => life.info[field] === undefined)

/** Returns events for the differences between the ledger and the vendor's response. These are the changes that no callback reported. */
const findMissedChanges = (
  life: Life,
  { roomId, exists, owner, info = {} }: Observation,
  concurrentFacts: readonly RecordedFact[],
): readonly Fact[] => {
  if (!exists) {
    return [{ type: 'RoomDestroyed', data: { roomId, cause: null } }]
  }
  const isChanged = (field: keyof RoomInfo): boolean =>
    !isSameValue(info[field], life.info[field]) && !concurrentFacts.some((fact) => getReportedInfo(fact)[field] !== undefined)
  // Skip erased values. The old value is unknown, so there is no way to tell whether it changed.
  const changedFields = getSharedFields(info, life.info).filter(
    (field) => info[field] !== undefined && life.info[field] !== null && isChanged(field),
  )
  const isOwnerChanged =
    owner !== undefined && owner !== life.owner && !concurrentFacts.some((fact) => getReportedOwners(fact).to !== undefined)
  const facts: Fact[] = []
  if (changedFields.length > 0) {
    facts.push({ type: 'RoomUpdated', data: { roomId, info: Object.fromEntries(changedFields.map((field) => [field, info[field]])) } })
  }
  if (isOwnerChanged && life.owner !== null) {
    facts.push({ type: 'OwnerChanged', data: { roomId, from: life.owner, to: owner } })
  }
  return facts
}

/**
 * Returns the earliest possible time of a change that a reconciliation check found at `time`. This is the last time at which the old values
 * were all known to be current. For example, if Anna was last seen as the owner at 10:00 and the check finds Ben at 11:00, the result is
 * 10:00.
 */
const computeOccurredAfter = (
  { facts, life, emptied }: RoomState,
  fact: Fact,
  time: string,
  check: UnchangedRoomObservation | undefined,
): string | undefined => {
  const earlierFacts = facts.filter(({ metadata }) => metadata.occurredAt <= time)
  const earlierCheck = check && check.observedAt < time && life?.status === 'active' ? check : undefined
  if (fact.type === 'RoomObserved') {
    return earlierFacts.at(-1)?.metadata.occurredAt
  }
  const lifeFacts = buildRoomTimeline(earlierFacts, summarizeFact, emptied).filter(
    (placed) => placed.life === life?.life && !placed.afterDestroy,
  )
  if (fact.type !== 'OwnerChanged' && fact.type !== 'RoomUpdated') {
    const lastSeen = lifeFacts.findLast(({ summary }) => summary.exists !== false)
    return lastSeen && maxTimestamp(lastSeen.at, earlierCheck?.observedAt ?? '')
  }
  const fields = fact.type === 'OwnerChanged' ? (['owner'] as const) : getSharedFields(fact.data.info, fact.data.info)
  const times = fields.flatMap((field) => {
    const report = lifeFacts.findLast(
      (placed) => (field === 'owner' ? placed.summary.to : getReportedInfo(placed.fact)[field]) !== undefined,
    )
    if (!report) {
      return []
    }
    // The earlier reconciliation check confirms a value only if that value was already stored when the check ran.
    const isConfirmed =
      earlierCheck !== undefined && earlierCheck.fields.includes(field) && report.fact.metadata.recordedAt < earlierCheck.observedAt
    return [isConfirmed ? maxTimestamp(report.at, earlierCheck.observedAt) : report.at]
  })
  return times.toSorted()[0]
}

/**
 * True if a reconciliation check shows that the operation took effect.
 *
 * The check must not contradict the request (see `getContradictedFields`). That is enough for a create or destroy command, and for a room
 * that no longer exists. Otherwise, the check or an event since the request must also have reported at least one requested field.
 */
export const matchesRequestedState = (operation: Operation, observed: ObservedRoom): boolean => {
  if (getContradictedFields(operation, observed).length > 0) {
    return false
  }
  if (!observed.exists || operation.kind === 'create-room' || operation.kind === 'destroy-room') {
    return true
  }
  const reported: Record<string, unknown> = { ...observed.info, newOwner: observed.owner }
  return getRequestedFields(operation).some((field) => reported[field] !== undefined || operation.seen.includes(field))
}

/** True if the room state that the vendor returned is inconsistent with the event. */
const contradicts = ({ exists, owner, info = {} }: ObservedRoom, fact: Fact): boolean => {
  switch (fact.type) {
    case 'RoomDestroyed':
      return exists
    case 'RoomCreated':
      return !exists
    case 'OwnerChanged':
      return exists && typeof owner === 'string' && owner !== fact.data.to
    case 'RoomUpdated':
      return exists && getSharedFields(fact.data.info, info).some((field) => !isSameValue(info[field], fact.data.info[field]))
    default:
      return false
  }
}

/**
 * True if the room needs another reconciliation check, because a new event contradicts a recent check but has a slightly earlier timestamp.
 * For example, a check at 10:00:01 found Anna as the owner, and a callback dated 10:00:00 then reports Ben. The two timestamps come from
 * different clocks, so the callback may actually be newer.
 */
export const needsRepeatReconciliation = ({ life, facts }: Pick<RoomState, 'life' | 'facts'>, factId: string): boolean => {
  const fact = facts.find(({ id }) => id === factId)
  if (!life || !fact || !contradicts({ ...life, exists: life.status === 'active' }, fact)) {
    return false
  }
  const { occurredAt } = fact.metadata
  return facts.some(({ type, revision, metadata }) => {
    if (type !== 'RoomObserved' || revision > fact.revision || metadata.occurredAt < occurredAt) {
      return false
    }
    // If the vendor's clock is ahead, `getCheckEventTime` may have moved the check's timestamp forward. Use the check's recording time if
    // that is earlier.
    const checkedAt = metadata.occurredAt < metadata.recordedAt ? metadata.occurredAt : metadata.recordedAt
    return Date.parse(checkedAt) - Date.parse(occurredAt) <= clockToleranceMs
  })
}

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
    revision > rejection.revision && (type === 'RoomObserved' || (type === 'RoomCreated' && metadata.occurredAt >= operation.requestedAt))
  return !facts.some(explainsRejection)
}
