/** Infers which operation caused a fact. The vendor echoes none of our IDs, so only the values and the times can tell. */
import type { Fact, OperationParameters, RecordedFact, RoomEventMetadata, RoomInfo } from '../events/events.js'
import {
  getMatchingFields,
  getParametersToVerify,
  getSharedFields,
  isEmptyValue,
  isSameValue,
  withoutUnknownSeatMode,
} from '../state/compare-reports.js'
import { isOperationOpen, type Operation } from '../state/operations.js'
import type { RoomState } from '../state/room-state.js'
import { addMilliseconds, getReportedInfo, getReportedOwners } from '../time/timeline.js'
import { clockToleranceMs, estimateErrorMs, getVendorRequestTime, toVendorTime, wasRequestedBy } from '../time/vendor-time.js'

interface FactToMatch extends Pick<RoomEventMetadata, 'source' | 'occurredAt' | 'timeSource' | 'clockOffsetMs'> {
  readonly fact: Fact
  /** False if none of our requests can have caused the fact. */
  readonly ours: boolean
}

type KnownRoom = Pick<RoomState, 'facts' | 'operations' | 'snapshot'>

/** A callback without a time of its own is dated by its receipt, so it can follow the check that saw its change by this long. */
const maxReceiptDelayMs = 60_000

/** Returns the operations that could have caused a fact, the likeliest first. */
export const findMatchingOperations = (room: KnownRoom, incoming: FactToMatch): readonly Operation[] => {
  const { ours, fact, source, occurredAt, clockOffsetMs = 0 } = incoming
  if (!ours || room.operations.length === 0) {
    return []
  }
  // The offset may have become known only after the request, for example through this callback.
  const wasRequested = (operation: Operation): boolean =>
    wasRequestedBy(operation, occurredAt) || wasRequestedBy({ requestedAt: operation.requestedAt, clockOffsetMs }, occurredAt)
  const open = room.operations.filter(
    (operation) => isOperationOpen(operation) && fulfills(fact, operation, operation.seen) && wasRequested(operation),
  )
  if (source !== 'callback') {
    return open
  }
  const confirmed = room.operations.filter(
    (operation) => mayHaveLateCallback(operation, incoming) && fulfills(fact, operation) && wasRequested(operation),
  )
  const overdue = confirmed.filter(
    ({ confirmation, changedNothing }) => confirmation!.source !== 'callback' && occurredAt <= confirmation!.occurredAt && !changedNothing,
  )
  const omitting = room.operations.filter((operation) => mayOmitRequest(room, operation, incoming) && wasRequested(operation))
  // The callback of a `notice` update lists the room's other values, so it also matches the earlier updates that set them.
  // Use the callback's time to choose the update that was in progress.
  const inFlight = omitting.filter((operation) => isDuringCall(operation, occurredAt))
  if (inFlight.length > 0 && [...open, ...confirmed].every((operation) => isAfterCall(operation, occurredAt))) {
    return inFlight
  }
  if (overdue.length > 0 || open.length > 0) {
    return [...overdue, ...open]
  }
  const seenByCheck = confirmed.filter(({ confirmation }) => occurredAt <= confirmation!.occurredAt || !changesRoom(room, incoming))
  return seenByCheck.length > 0 ? seenByCheck : omitting
}

/** True if the operation is confirmed, and the callback is early enough to be its own. */
const mayHaveLateCallback = (operation: Operation, { occurredAt, timeSource }: FactToMatch, errorMs = clockToleranceMs): boolean => {
  const { kind, confirmation, hasCallback } = operation
  if (confirmation === null || hasCallback) {
    return false
  }
  if (confirmation.source === 'reconciliation') {
    return occurredAt <= addMilliseconds(confirmation.occurredAt, timeSource === 'received' ? maxReceiptDelayMs : errorMs)
  }
  // An update callback repeats every field, so that of a later update can arrive first and confirm the operation.
  return kind === 'update-room' && occurredAt < confirmation.occurredAt && isDuringCall(operation, occurredAt)
}

/** @param seen The fields that earlier facts have confirmed. An update must confirm another one. */
const fulfills = (fact: Fact, { kind, parameters }: Operation, seen: readonly string[] = []): boolean => {
  const { owner, newOwner, ...requested } = getParametersToVerify(parameters)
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
  return isDuringCall(operation, occurredAt) || !changesRoom(room, incoming)
}

const isDuringCall = (operation: Operation, vendorTime: string): boolean => {
  const { answeredAt, clockOffsetMs, confirmation } = operation
  const errorMs = clockOffsetMs === undefined && confirmation === null ? 0 : estimateErrorMs
  const isBeforeResponse = answeredAt === null || vendorTime <= addMilliseconds(toVendorTime(operation, answeredAt), errorMs)
  return vendorTime >= getVendorRequestTime(operation) && isBeforeResponse && vendorTime <= (confirmation?.occurredAt ?? vendorTime)
}

const isAfterCall = (operation: Operation, vendorTime: string): boolean =>
  operation.answeredAt !== null && vendorTime > addMilliseconds(toVendorTime(operation, operation.answeredAt), estimateErrorMs)

/** True if the fact differs from what the facts before it say about the room. */
const changesRoom = ({ facts, snapshot }: KnownRoom, { fact, occurredAt }: FactToMatch): boolean => {
  const findLast = <Value>(getValue: (known: RecordedFact) => Value | undefined): Value | undefined => {
    const last = facts.findLast((known) => known.metadata.occurredAt <= occurredAt && getValue(known) !== undefined)
    return last && last.metadata.occurredAt > (snapshot?.until ?? '') ? getValue(last) : undefined
  }
  switch (fact.type) {
    case 'OwnerChanged':
      return fact.data.to !== (findLast((known) => getReportedOwners(known).to) ?? snapshot?.life?.owner)
    case 'RoomUpdated': {
      const info = withoutUnknownSeatMode(fact.data.info)
      return getSharedFields(info, info).some((field) => {
        const knownValue = findLast((known) => withoutUnknownSeatMode(getReportedInfo(known))[field]) ?? snapshot?.life?.info[field]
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
