/** Finds the operations that may have caused a fact. `match-operations.ts` chooses among them. */
import { isStrictlyDuringCall, wasCallInProgress } from './call-times.js'
import { foundExistingRoom, getParametersToVerify, isOperationOpen, wasRejectedByCheck, type Operation } from './operation.js'
import { getMatchingFields, getSharedFields, isEmptyValue, isSameValue, withoutUnknownSeatMode } from '../events/compare-values.js'
import type { Fact, OperationParameters, RecordedFact, RoomEventMetadata, RoomInfo } from '../events/events.js'
import { getReportedInfo, getReportedOwners } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'
import { clockToleranceMs, estimateErrorMs, wasRequestedBy } from '../time/vendor-time.js'

export interface FactToMatch extends Pick<RoomEventMetadata, 'source' | 'occurredAt' | 'timeSource' | 'clockOffsetMs'> {
  readonly fact: Fact
  /** False if none of our requests can have caused the fact. */
  readonly ours: boolean
}

/** The part of a room's state that decides who caused a fact. */
export interface KnownRoom {
  readonly facts: readonly RecordedFact[]
  readonly operations: readonly Operation[]
}

export interface Candidate {
  readonly operation: Operation
  /**
   * - `open`: The operation is open, and the fact is as requested.
   * - `overdue`: The same, but a check has already found the change and confirmed the operation.
   * - `confirmed`: The same, but the operation was confirmed in another way, such as by a check that found nothing new.
   * - `rejected`: The same, but a check has rejected the operation. The fact is a callback from the time of its call.
   * - `unreported`: The operation is an update, and the callback has none of its fields.
   */
  readonly match: 'open' | 'overdue' | 'confirmed' | 'rejected' | 'unreported'
  /** True if the fact is a callback that the vendor dated during the operation's call. */
  readonly isInProgress: boolean
}

/** A callback without a time of its own is dated by its receipt, so it can follow the check that saw its change by this long. */
const maxReceiptDelayMs = 60_000

/** Returns the candidates in the order of their requests. */
export const findCandidates = (room: KnownRoom, incoming: FactToMatch): readonly Candidate[] =>
  room.operations.flatMap((operation) => {
    const match = findMatch(room, operation, incoming)
    if (!match || foundExistingRoom(operation) || !wasRequestedBefore(operation, incoming)) {
      return []
    }
    return [{ operation, match, isInProgress: incoming.source === 'callback' && wasCallInProgress(operation, incoming) }]
  })

const findMatch = (room: KnownRoom, operation: Operation, incoming: FactToMatch): Candidate['match'] | undefined => {
  const { fact, source, occurredAt } = incoming
  if (isOperationOpen(operation) && fulfills(fact, operation, operation.seen)) {
    return 'open'
  }
  if (source !== 'callback') {
    return undefined
  }
  if (wasRejectedByCheck(operation)) {
    return wasCallInProgress(operation, incoming) && fulfills(fact, operation, operation.seen) ? 'rejected' : undefined
  }
  if (mayHaveLateCallback(operation, incoming, clockToleranceMs) && fulfills(fact, operation)) {
    // A check can date a destroy before its own request, because the next room's `CreateTime` is rounded down.
    const isOwnDestroy = operation.kind === 'destroy-room' && wasCallInProgress(operation, incoming)
    return (isOwnDestroy || wasCheckedAfter(operation, occurredAt)) && !operation.changedNothing ? 'overdue' : 'confirmed'
  }
  return mayOmitRequest(room, operation, incoming) ? 'unreported' : undefined
}

/** The offset of the clocks may have become known only after the request, for example through this callback. */
const wasRequestedBefore = (operation: Operation, { occurredAt, clockOffsetMs = 0 }: FactToMatch): boolean =>
  wasRequestedBy(operation, occurredAt) || wasRequestedBy({ requestedAt: operation.requestedAt, clockOffsetMs }, occurredAt)

/** True if a check confirmed the operation, no earlier than `vendorTime`. */
export const wasCheckedAfter = ({ confirmation }: Operation, vendorTime: string): boolean =>
  confirmation !== null && confirmation.source !== 'callback' && vendorTime <= confirmation.occurredAt

/**
 * True if the operation is confirmed, and the callback is early enough to be its own.
 * @param errorMs How long after the confirming check the callback may be dated.
 */
const mayHaveLateCallback = (operation: Operation, { occurredAt, timeSource }: FactToMatch, errorMs: number): boolean => {
  const { kind, confirmation, hasCallback } = operation
  if (confirmation === null || hasCallback) {
    return false
  }
  if (confirmation.source === 'reconciliation') {
    return occurredAt <= addMilliseconds(confirmation.occurredAt, timeSource === 'received' ? maxReceiptDelayMs : errorMs)
  }
  // An update callback repeats every field, so that of a later update can arrive first and confirm the operation.
  return kind === 'update-room' && occurredAt < confirmation.occurredAt && isStrictlyDuringCall(operation, occurredAt)
}

/** @param seen The fields that earlier facts have confirmed. An update must confirm another one. */
const fulfills = (fact: Fact, operation: Operation, seen: readonly string[] = []): boolean => {
  const { kind } = operation
  const { owner, newOwner, ...requested } = getParametersToVerify(operation)
  switch (fact.type) {
    case 'RoomCreated':
      return kind === 'create-room' && (owner ?? fact.data.owner) === fact.data.owner && isConsistent(requested, fact.data.info)
    case 'RoomUpdated':
      return (
        kind === 'update-room' &&
        isConsistent(requested, fact.data.info) &&
        getMatchingFields(requested, fact.data.info).some((field) => !seen.includes(field))
      )
    case 'OwnerChanged':
      return kind === 'change-owner' && fact.data.to === newOwner
    case 'RoomDestroyed':
      return kind === 'destroy-room' && fact.data.cause !== 'DestroyBySystem'
    default:
      return false
  }
}

/** True if every field that was both requested and reported has the requested value. */
const isConsistent = (requested: OperationParameters, reported: RoomInfo): boolean =>
  getMatchingFields(requested, reported).length === getSharedFields(requested, withoutUnknownSeatMode(reported)).length

/**
 * True if this may be the callback of an update, although it repeats none of the requested fields, as for `notice` or an empty value. It
 * changes nothing else. It only seems to if an earlier callback is missing, and must then be dated while the vendor had the request.
 */
const mayOmitRequest = (room: KnownRoom, operation: Operation, incoming: FactToMatch): boolean => {
  const { kind, parameters, hasCallback } = operation
  const { fact, occurredAt } = incoming
  if (fact.type !== 'RoomUpdated' || kind !== 'update-room' || hasCallback) {
    return false
  }
  const isEarlyEnough = isOperationOpen(operation) || mayHaveLateCallback(operation, incoming, estimateErrorMs)
  const reported = withoutUnknownSeatMode(fact.data.info)
  const mayBeOmitted = (field: keyof RoomInfo): boolean =>
    reported[field] === undefined && (field === 'notice' || field === 'takeSeatMode' || isEmptyValue(parameters[field]))
  if (!isEarlyEnough || !getSharedFields(parameters, parameters).every(mayBeOmitted)) {
    return false
  }
  return isStrictlyDuringCall(operation, occurredAt) || !changesRoom(room, incoming)
}

/** True if the fact differs from what the facts before it say about the room. */
export const changesRoom = ({ facts }: KnownRoom, { fact, occurredAt }: FactToMatch): boolean => {
  const findLast = <Value>(getValue: (known: RecordedFact) => Value | undefined): Value | undefined => {
    const last = facts.findLast((known) => known.metadata.occurredAt <= occurredAt && getValue(known) !== undefined)
    return last && getValue(last)
  }
  switch (fact.type) {
    case 'OwnerChanged':
      return fact.data.to !== findLast((known) => getReportedOwners(known).to)
    case 'RoomUpdated': {
      const info = withoutUnknownSeatMode(fact.data.info)
      return getSharedFields(info, info).some((field) => {
        const knownValue = findLast((known) => withoutUnknownSeatMode(getReportedInfo(known))[field])
        return knownValue !== undefined && knownValue !== null && !isSameValue(knownValue, info[field])
      })
    }
    case 'RoomDestroyed':
      return findLast(reportsExistence) ?? true
    default:
      return !findLast(reportsExistence)
  }
}

const reportsExistence = (fact: RecordedFact): boolean | undefined =>
  fact.type === 'RoomCreated' || fact.type === 'RoomDestroyed' ? fact.type === 'RoomCreated' : getReportedOwners(fact).exists
