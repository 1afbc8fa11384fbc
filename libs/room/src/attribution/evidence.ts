/**
 * Compares an operation's requested values with what the vendor later reported. If a field does not match, the comparison also checks
 * whether a later change could have overwritten the requested value.
 */
import {
  foundExistingRoom,
  getFieldsConfirmedBy,
  getParametersToVerify,
  getRequestedFields,
  type Clue,
  type Operation,
  type OperationEvidence,
  type RequestedChange,
} from './operation.js'
import { getErasedFields, getSharedFields, isSameValue, withoutUnknownSeatMode, type ObservedRoom } from '../events/compare-values.js'
import type { OperationKind, OperationParameters, RecordedFact, RoomInfo } from '../events/events.js'
import { areDifferentSeatTemplates } from '../events/seat-templates.js'
import { getReportedInfo, getReportedOwners, withPlausibleTime } from '../time/timeline.js'
import { getVendorRequestTime, type RequestTimes } from '../time/vendor-time.js'

const fieldMatched = (field: string): Clue => ({ kind: 'as-asked', field })
const lifeEnded: Clue = { kind: 'life-ended' }
const endReported: Clue = { kind: 'end-reported' }

interface PendingOperation extends RequestedChange, RequestTimes {
  /** The fields that the operation's own events have confirmed. A field stays confirmed even if its value changes later. */
  readonly seen: readonly string[]
  readonly evidence?: OperationEvidence
}

/** Adds evidence from an event that was recorded after the request but is not attributed to the operation. */
export const addEvidenceFromFact = <Pending extends PendingOperation>(operation: Pending, fact: RecordedFact): Pending => {
  // Only a read's `RoomObserved` contains what the vendor returned. Other reconciliation events are inferred, so they are not evidence.
  if (fact.metadata.source === 'reconciliation' && fact.type !== 'RoomObserved') {
    return operation
  }
  const { occurredAt, timeSource } = withPlausibleTime(fact.metadata)
  // If only the receipt time is known, the event may have occurred before the request.
  const isAfterRequest = occurredAt > getVendorRequestTime(operation) && timeSource !== 'received'
  return isAfterRequest ? addClues(operation, extractClues(operation, fact), occurredAt) : operation
}

/**
 * Adds evidence to a pending operation when the vendor accepts a later command for the same room. For example, an accepted update proves
 * that an earlier create command succeeded, and an accepted create command proves that an earlier destroy command succeeded.
 * @param at When the vendor's acceptance was recorded, by the vendor's clock (RFC 3339).
 */
export const addEvidenceFromAcceptedCommand = <Pending extends PendingOperation>(
  operation: Pending,
  laterKind: OperationKind,
  at: string,
): Pending => {
  if (operation.kind === 'destroy-room') {
    return addClues(operation, laterKind === 'create-room' ? [fieldMatched('destroyed')] : [], at)
  }
  return addClues(operation, operation.kind === 'create-room' && laterKind !== 'create-room' ? [fieldMatched('created')] : [], at)
}

const getClueKey = ({ kind, field, value }: Clue): string => JSON.stringify([kind, field, value])

/** Returns the earliest time at which a clue was true, or undefined if the operation's evidence does not contain the clue. */
const getClueTime = ({ evidence }: PendingOperation, clue: Clue): string | undefined =>
  evidence?.find((known) => getClueKey(known) === getClueKey(clue))?.at

const addClues = <Pending extends PendingOperation>(operation: Pending, clues: readonly Clue[], at: string): Pending => {
  const newClues = clues.filter((clue) => {
    const knownTime = getClueTime(operation, clue)
    return knownTime === undefined || at < knownTime
  })
  if (newClues.length === 0) {
    return operation
  }
  const combined = [...(operation.evidence ?? []), ...newClues.map((clue) => ({ ...clue, at }))]
  const cluesByKey = new Map(combined.map((clue) => [getClueKey(clue), clue]))
  return { ...operation, evidence: [...cluesByKey.keys()].toSorted().map((key) => cluesByKey.get(key)!) }
}

const extractClues = (operation: PendingOperation, fact: RecordedFact): readonly Clue[] => {
  const isGone = fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)
  // A room ID can be reused only after the room is gone, so `RoomCreated` proves that the old room was destroyed.
  if (operation.kind === 'destroy-room') {
    return isGone || fact.type === 'RoomCreated' ? [fieldMatched('destroyed')] : []
  }
  if (fact.type === 'RoomCreated' && !matchesCreate(operation, fact.data)) {
    return [lifeEnded, endReported]
  }
  const clues = [
    ...(isGone ? [lifeEnded] : []),
    ...(fact.type === 'RoomDestroyed' ? [endReported] : []),
    ...extractValueClues(operation, fact),
  ]
  if (operation.kind !== 'create-room') {
    return clues
  }
  const provenFields = fact.type === 'RoomObserved' && isGone ? [] : ['created']
  // Once a field has been updated, its value at creation can no longer be checked, so assume that it had the requested value.
  const updatedFields = fact.type === 'RoomUpdated' ? getSharedFields(operation.parameters, fact.data.info) : []
  return [...clues, ...[...provenFields, ...updatedFields].map(fieldMatched)]
}

/** True if a room was created with the values that the operation requested. Otherwise, the new room is unrelated to the operation. */
const matchesCreate = (operation: PendingOperation, { owner, info }: Omit<ObservedRoom, 'exists'>): boolean =>
  operation.kind === 'create-room' &&
  getMismatchedFields({ ...operation, seen: [] }, { exists: true, owner, info: info && withoutUnknownSeatMode(info) }).length === 0

/** Returns a clue for each requested value that the event confirms, and for each previous value that the event reports. */
const extractValueClues = (operation: PendingOperation, fact: RecordedFact): readonly Clue[] => {
  const previousValues = getPreviousValues(fact)
  const toClue = (field: string): Clue =>
    isSameValue(previousValues[field], getRequestedValue(operation, field))
      ? fieldMatched(field)
      : { kind: 'former-value', field, value: previousValues[field] }
  const fieldsWithPreviousValue = getRequestedFields(operation).filter((field) => previousValues[field] !== undefined)
  return [...getFieldsConfirmedBy(operation, fact).map(fieldMatched), ...fieldsWithPreviousValue.map(toClue)]
}

/** Returns the values that the room had just before its owner changed or it was destroyed, keyed by parameter name. */
const getPreviousValues = (fact: RecordedFact): Record<string, unknown> => {
  const { from, to } = getReportedOwners(fact)
  if (fact.type === 'OwnerChanged') {
    return { owner: from, newOwner: from }
  }
  if (fact.type === 'RoomDestroyed') {
    return { ...getReportedInfo(fact), owner: to, newOwner: to }
  }
  return {}
}

/**
 * Returns the requested fields whose observed value differs from the requested value. A field is excluded if an event since the request has
 * shown that it did have the requested value.
 */
export const getContradictedFields = (operation: PendingOperation, observed: ObservedRoom): readonly string[] =>
  getMismatchedFields(operation, observed).filter((field) => !isDuringTargetLife(operation, getClueTime(operation, fieldMatched(field))))

/**
 * Returns the requested fields whose observed value differs from the requested value. Fields that the vendor did not report are ignored. If
 * the room does not exist, the result is `['created']` for a create command, and all unconfirmed fields for an update.
 */
const getMismatchedFields = (operation: PendingOperation, { exists, owner, info }: ObservedRoom): readonly string[] => {
  const { kind, seen } = operation
  if (kind === 'destroy-room') {
    return exists ? ['destroyed'] : []
  }
  if (!exists && kind === 'create-room') {
    return ['created']
  }
  const reported: Record<string, unknown> = { ...info, owner, newOwner: owner }
  const isMismatch = (field: string): boolean =>
    !exists || (reported[field] !== undefined && !isSameValue(reported[field], getRequestedValue(operation, field)))
  const bindingFields = getRequestedFields({ kind, parameters: getParametersToVerify(operation) })
  const erasedFields = getErasedFields(operation.parameters, info ?? {})
  return bindingFields.filter((field) => !seen.includes(field) && !erasedFields.includes(field) && isMismatch(field))
}

/**
 * True if a later change may have overwritten the value that the operation requested. In that case, a different current value does not
 * prove that the operation failed. For example, the operation renamed the room to "A", and a later command renamed it to "B". Destroying
 * or re-creating the room also counts as a later change.
 *
 * Returns false if `hasUnexplainedPreviousValue` shows that the operation did not take effect.
 * @param laterCommands The commands that were requested after the operation and were not rejected.
 */
export const isFieldSuperseded = (
  operation: PendingOperation,
  field: string,
  observed: ObservedRoom,
  laterCommands: readonly RequestedChange[],
): boolean => {
  const { kind } = operation
  if (kind === 'destroy-room' || hasUnexplainedPreviousValue(operation, field, laterCommands)) {
    return false
  }
  if (getClueTime(operation, endReported) !== undefined) {
    return kind !== 'create-room' || isDuringTargetLife(operation, getClueTime(operation, fieldMatched('created')))
  }
  if (!observed.exists) {
    return laterCommands.some((command) => command.kind === 'destroy-room')
  }
  const observedValue = field === 'owner' || field === 'newOwner' ? observed.owner : observed.info?.[field as keyof RoomInfo]
  return laterCommands.some((command) => isSameValue(getValueSetBy(command, field), observedValue))
}

/**
 * True if a callback shows that the field had a value that neither the operation nor a later command requested. For example, the operation
 * requested Ben as the owner, and a later command requested Carla. If the callback reports a change from Anna to Carla, then Ben never
 * became the owner.
 */
export const hasUnexplainedPreviousValue = (
  operation: PendingOperation,
  field: string,
  laterCommands: readonly RequestedChange[],
): boolean =>
  (operation.evidence ?? [])
    .filter((clue) => clue.kind === 'former-value' && clue.field === field && isDuringTargetLife(operation, clue.at))
    .some(({ value }) => !laterCommands.some((command) => isSameValue(getValueSetBy(command, field), value)))

/**
 * True if the room that the operation targeted had not yet ended at time `at`. Always false if `at` is undefined. For a destroy command, it
 * does not matter whether the room had ended.
 */
const isDuringTargetLife = (operation: PendingOperation, at: string | undefined): boolean => {
  const end = getClueTime(operation, lifeEnded)
  return at !== undefined && (operation.kind === 'destroy-room' || end === undefined || at <= end)
}

const getRequestedValue = ({ parameters }: RequestedChange, field: string): unknown => parameters[field as keyof OperationParameters]

/** Returns the value that an update command or an owner change command sets for a field, or undefined if it does not set that field. */
const getValueSetBy = (command: RequestedChange, field: string): unknown => {
  if (field === 'owner' || field === 'newOwner') {
    return command.parameters.newOwner
  }
  return command.kind === 'update-room' ? getRequestedValue(command, field) : undefined
}

/**
 * True if a reconciliation check shows that an operation was not carried out. Three conditions must hold:
 * - A requested field has a different value.
 * - No event since the request has shown the requested value.
 * - None of our later commands explains the current value.
 *
 * Some later events prove that an operation was carried out, regardless of what the check shows:
 * - `RoomCreated` proves that a destroy command succeeded, and `RoomDestroyed` proves that a create command succeeded.
 * - `OwnerChanged` proves that the account it reports as the previous owner did own the room.
 * - `RoomDestroyed` proves that the final values it reports had been set.
 *
 * Without such an event or another explanation, the result of the check is final, whether or not the room still exists. The vendor's
 * success response alone is not enough to confirm an operation.
 * @param operations All operations of the room, in request order.
 */
export const isOperationContradicted = (operation: Operation, observed: ObservedRoom, operations: readonly Operation[]): boolean =>
  getUnexplainedFields(operation, observed, operations).length > 0

/** Returns the contradicted fields that no later change explains. */
export const getUnexplainedFields = (operation: Operation, observed: ObservedRoom, operations: readonly Operation[]): readonly string[] => {
  const laterCommands = getLaterCommands(operation, operations)
  return getContradictedFields(operation, observed).filter((field) => !isFieldSuperseded(operation, field, observed, laterCommands))
}

/** Returns the commands that were requested after the operation and were not rejected. */
export const getLaterCommands = ({ operationId }: Operation, operations: readonly Operation[]): readonly Operation[] =>
  operations.slice(operations.findLastIndex((other) => other.operationId === operationId) + 1).filter(({ status }) => status !== 'rejected')

/**
 * True if a reconciliation check shows that the operation took effect.
 *
 * The check must not contradict the request (see `getContradictedFields`). That is enough for a create or destroy command, and for a room
 * that no longer exists. Otherwise, the check or an event since the request must also have reported at least one requested field.
 *
 * The seat template counts only if the room was live before a create. A room that the create made has the requested one.
 */
export const matchesRequestedState = (operation: Operation, observed: ObservedRoom): boolean => {
  if (getContradictedFields(operation, observed).length > 0) {
    return false
  }
  if (foundExistingRoom(operation) && areDifferentSeatTemplates(operation.parameters.seatTemplate, observed.info?.seatTemplate)) {
    return false
  }
  if (!observed.exists || operation.kind === 'create-room' || operation.kind === 'destroy-room') {
    return true
  }
  const reported: Record<string, unknown> = { ...observed.info, newOwner: observed.owner }
  return getRequestedFields(operation).some((field) => reported[field] !== undefined || operation.seen.includes(field))
}
