/**
 * Stores the vendor's OK to a command whose callback is missing. The OK shows that the room existed and had the requested values at that
 * call, which a later read cannot show if the room has changed or ended since.
 */
import { precedesRequest, wasCallInProgress } from '../attribution/call-times.js'
import { getContradictedFields, getLaterCommands } from '../attribution/evidence.js'
import { seemsIgnored } from '../attribution/hidden-effects.js'
import { getFieldsConfirmedBy, setsValues, sharesField, type Operation } from '../attribution/operation.js'
import { decideVendorEvent, ledgerActor, type IncomingFact, type UncommittedRoomEvent } from './decide-vendor-event.js'
import { computeOccurredAfter } from './occurred-after.js'
import { findFirstFactOfOpenLife } from './recreated-room.js'
import { isCreatedAfterRequest, type Observation } from './room-read.js'
import { isSameValue, withoutUnknownSeatMode } from '../events/compare-values.js'
import type { Fact, OperationParameters, RecordedFact } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import { foldFacts } from '../state/fold.js'
import { FullHistoryRequiredError, type RoomState } from '../state/room-state.js'
import { addMilliseconds, getReportedInfo, getReportedOwners, maxTimestamp } from '../time/timeline.js'
import { estimateErrorMs, getVendorRequestTime, toVendorTime } from '../time/vendor-time.js'

/** True if the room is not as an accepted operation requested, and nothing hides its effect. */
export const isIgnoredByVendor = (state: RoomState, operation: Operation, observed: Observation): boolean =>
  seemsIgnored(operation, { ...state, observed, hasEnded: !observed.exists || isCreatedAfterRequest(state, operation, observed) })

const awaitsOkFinding = ({ kind, status, hasCallback, hasOkFinding }: Operation): boolean =>
  status === 'accepted' && kind !== 'create-room' && !hasCallback && !hasOkFinding

/**
 * Returns the operations whose OK a check stores, in request order: the one that it resolves, those whose values it shows, and the earlier
 * ones that set the same fields. The callbacks of all others may still be on their way.
 * @throws FullHistoryRequiredError if there are any, and the state is compacted
 */
export const selectOperationsWithOk = (state: RoomState, observation: Observation): readonly Operation[] => {
  const { roomId, exists, owner, info, operationId } = observation
  const read: Fact = { type: 'RoomObserved', data: { roomId, exists, owner, info } }
  const isConcerned = (operation: Operation): boolean =>
    operation.operationId === operationId || (setsValues(operation) && getFieldsConfirmedBy(operation, read).length > 0)
  const waiting = state.operations.filter(awaitsOkFinding)
  const selected = waiting.filter((operation, index) =>
    waiting.slice(index).some((later) => isConcerned(later) && (later === operation || sharesField(later, operation))),
  )
  if (selected.length > 0 && state.snapshot) {
    throw new FullHistoryRequiredError()
  }
  return selected.filter((operation) => !isIgnoredByVendor(state, operation, observation))
}

/**
 * Decides what an accepted operation's OK adds to the ledger's room at the time of that OK.
 * @param isContradicted True if the room seems never to have changed. The OK then makes the period uncertain, but claims no change.
 */
export const decideOkFindings = (
  state: RoomState,
  operation: Operation,
  observation: Observation,
  isContradicted = false,
): readonly UncommittedRoomEvent[] => {
  const { roomId, operationId } = operation
  const occurredAt = findOkTime(state, operation, observation)
  const earlierFacts = state.facts.filter(({ metadata }) => metadata.occurredAt <= occurredAt)
  const roomAtOk = { ...state, ...foldFacts(earlierFacts, undefined, state.emptied) }
  const decide = (name: string, fact: Fact, details: Pick<IncomingFact, 'occurredAt' | 'operationId' | 'roomCreatedAt'>) => {
    const occurredAfter = computeOccurredAfter(roomAtOk, fact, details.occurredAt, observation.previousCheck, observation.maxReadLagMs)
    return decideVendorEvent(state, {
      id: observation.eventId(`${name} ${operationId}`),
      fact,
      timeSource: 'received',
      ...(occurredAfter !== undefined && { occurredAfter }),
      source: 'reconciliation',
      actor: ledgerActor,
      ours: false,
      ...details,
    })
  }
  const fact =
    operation.kind === 'destroy-room'
      ? findBreak(state, operation, occurredAt, roomAtOk.life !== undefined, observation)
      : findAcceptedValues(roomAtOk, operation, withoutConcurrentValues(state, operation), observation, isContradicted)
  const decideOk = (time: string) => (fact ? decide('OK', fact, { occurredAt: time, operationId }) : [])
  if (!hadEndedBeforeCall(roomAtOk, operation)) {
    return decideOk(occurredAt)
  }
  // The start of a life is linked to no operation, because it is not the command's work.
  const lifeStart = dateLifeStart(roomAtOk, operation, observation)
  return [
    ...decide('life before', { type: 'RoomObserved', data: { roomId, exists: true } }, lifeStart),
    ...decideOk(maxTimestamp(occurredAt, addMilliseconds(lifeStart.occurredAt, 1))),
  ]
}

/** Returns the callbacks that may have occurred either before or after the command's effect. */
const findConcurrentCallbacks = ({ facts }: RoomState, operation: Operation): readonly RecordedFact[] =>
  facts.filter(
    ({ metadata }) =>
      metadata.source === 'callback' && metadata.recordedAt > operation.requestedAt && wasCallInProgress(operation, metadata),
  )

/** True if the OK shows a new life. If the room's end may have followed the command's effect, the OK can be from the ended life. */
const hadEndedBeforeCall = (roomAtOk: RoomState, operation: Operation): boolean =>
  roomAtOk.life?.status === 'destroyed' && !findConcurrentCallbacks(roomAtOk, operation).some(({ type }) => type === 'RoomDestroyed')

/**
 * Returns the time of the response on the vendor's clock. That is an estimate, so the facts near it correct it: the OK follows every fact
 * that certainly precedes the request, and precedes a concurrent callback that has undone its effect.
 */
const findOkTime = (state: RoomState, operation: Operation, observation: Observation): string => {
  const concurrentCallbacks = findConcurrentCallbacks(state, operation)
  const undoneFields = getContradictedFields({ ...operation, evidence: [] }, observation)
  const undoing = concurrentCallbacks.find((fact) =>
    fact.type === 'RoomDestroyed'
      ? !isTransferOfNextLife(operation, fact, observation)
      : undoneFields.some((field) => field in getReportedParameters(fact)),
  )
  const respondedAt = toVendorTime(operation, operation.answeredAt!)
  const estimate = undoing && undoing.metadata.occurredAt <= respondedAt ? addMilliseconds(undoing.metadata.occurredAt, -1) : respondedAt
  const lastEarlierFact = state.facts.findLast((fact) => {
    // An earlier command's check can run long after this call.
    const isLaterRead = fact.metadata.timeSource === 'observed' && fact.metadata.recordedAt > operation.requestedAt
    return fact !== undoing && !isLaterRead && precedesRequest(fact, operation, state.operations)
  })
  return lastEarlierFact ? maxTimestamp(estimate, addMilliseconds(lastEarlierFact.metadata.occurredAt, 1)) : estimate
}

/** True if the room ended with another owner than the requested one, and has that owner now that it is open again. */
const isTransferOfNextLife = ({ parameters: { newOwner } }: Operation, destroy: Fact, { owner }: Observation): boolean =>
  newOwner !== undefined && owner === newOwner && (getReportedOwners(destroy).to ?? newOwner) !== newOwner

/** Returns the values that a fact reports, under the names that a command has for them. */
const getReportedParameters = (fact: Fact): OperationParameters => {
  const { to } = getReportedOwners(fact)
  return { ...getReportedInfo(fact), ...(to !== undefined && { newOwner: to }) }
}

/**
 * Returns the requested values that a callback should have reported. A concurrent callback with such a value may be the command's own,
 * although it is linked to another command.
 */
const withoutConcurrentValues = (state: RoomState, operation: Operation): OperationParameters => {
  const reportedFields = findConcurrentCallbacks(state, operation)
    .filter(({ type }) => type !== 'RoomDestroyed')
    .flatMap((fact) => getFieldsConfirmedBy(operation, fact))
  return Object.fromEntries(
    Object.entries(operation.parameters).filter(
      ([field, value]) => value !== null && field !== 'notice' && !reportedFields.includes(field),
    ),
  )
}

/** The life must begin before the command's own callback, which may still arrive. The request's time can be too late by 1.5 s. */
const dateLifeStart = (
  { facts }: RoomState,
  operation: Operation,
  { createdAt }: Observation,
): Pick<IncomingFact, 'occurredAt' | 'roomCreatedAt'> => {
  const requestedAt = getVendorRequestTime(operation)
  const occurredAt = maxTimestamp(addMilliseconds(requestedAt, -estimateErrorMs), addMilliseconds(facts.at(-1)!.metadata.occurredAt, 1))
  return createdAt !== undefined && createdAt <= requestedAt
    ? { occurredAt: maxTimestamp(occurredAt, addMilliseconds(createdAt, 1)), roomCreatedAt: createdAt }
    : { occurredAt }
}

/**
 * An accepted destroy needs a finding only if its life seems to go on. The room was then either opened again unseen, or never destroyed.
 * Otherwise, the check or the next create ends the life within bounds.
 */
const findBreak = (
  state: RoomState,
  operation: Operation,
  okTime: string,
  isRoomKnown: boolean,
  { exists }: Observation,
): Fact | undefined => {
  const concurrentCallbacks = findConcurrentCallbacks(state, operation)
  const next = state.facts.find(({ metadata }) => metadata.occurredAt > okTime)
  const isEndedNext = next?.type === 'RoomCreated' || (next?.type === 'RoomDestroyed' && next.metadata.source === 'reconciliation')
  const hasLaterOk = getLaterCommands(operation, state.operations).some((later) => setsValues(later) && later.vendor?.errorCode === 0)
  const seemsToGoOn = hasLaterOk || (next ? !isEndedNext : exists)
  const isReported = concurrentCallbacks.some(({ type }) => type === 'RoomDestroyed')
  return isRoomKnown && seemsToGoOn && !isReported ? { type: 'RoomObserved', data: { roomId: operation.roomId, exists: false } } : undefined
}

/** Returns the fact for the requested values that the ledger's room lacked at the OK. */
const findAcceptedValues = (
  roomAtOk: RoomState,
  operation: Operation,
  requested: OperationParameters,
  observation: Observation,
  isContradicted: boolean,
): Fact | undefined => {
  const { roomId } = operation
  const life = roomAtOk.life?.status === 'active' ? roomAtOk.life : undefined
  const known: Record<string, unknown> = { ...withoutUnknownSeatMode(life?.info ?? {}), newOwner: life?.owner }
  const shown: Record<string, unknown> = { ...observation.info, newOwner: observation.owner }
  const firstFact = findFirstFactOfOpenLife(roomAtOk)
  const isLifeUnseen = roomAtOk.life !== undefined && (!firstFact || isOkFinding(firstFact.metadata))
  const isKnown = (field: string): boolean => (known[field] ?? undefined) !== undefined
  // If the ledger had no value, the command may have changed nothing. The read then adds the value, provided that it still shows it.
  const isNew = ([field, value]: [string, unknown]): boolean =>
    isKnown(field)
      ? !isSameValue(known[field], value)
      : isLifeUnseen || (!isSameValue(shown[field], value) && (shown[field] !== undefined || !observation.exists))
  const values: OperationParameters = Object.fromEntries(Object.entries(requested).filter(isNew))
  const fields = Object.keys(values)
  if (fields.length === 0) {
    return undefined
  }
  const { newOwner, ...info } = values
  if (isContradicted || !fields.some(isKnown)) {
    return { type: 'RoomObserved', data: { roomId, exists: true, ...(newOwner === undefined ? { info } : { owner: newOwner }) } }
  }
  return newOwner === undefined
    ? { type: 'RoomUpdated', data: { roomId, info } }
    : { type: 'OwnerChanged', data: { roomId, from: life!.owner!, to: newOwner } }
}
