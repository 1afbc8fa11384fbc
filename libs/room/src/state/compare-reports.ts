/**
 * Compares an operation's requested values with what the vendor later reported. If a field does not match, the comparison also checks
 * whether a later change could have overwritten the requested value.
 */
import type { Fact, OperationKind, OperationParameters, RecordedFact, RoomInfo } from '../events/events.js'
import { getReportedInfo, getReportedOwners, withPlausibleTime } from '../time/timeline.js'
import { getVendorRequestTime, type RequestTimes } from '../time/vendor-time.js'

export interface RequestedChange {
  readonly kind: OperationKind
  readonly parameters: OperationParameters
}

/** A room's state according to a reconciliation check or the ledger. An omitted field was not reported. */
export interface ObservedRoom {
  readonly exists: boolean
  readonly owner?: string | null
  readonly info?: RoomInfo
}

/**
 * Returns the names of the requested fields that the vendor's events can confirm. A destroy command has no fields, so the placeholder
 * `destroyed` is returned for it.
 */
export const getRequestedFields = ({ kind, parameters }: RequestedChange): readonly string[] =>
  kind === 'destroy-room' ? ['destroyed'] : Object.keys(parameters).filter((field) => field !== 'seatTemplate')

/**
 * Returns the parameters that a room must match for the command to count as successful. `maxSeatCount` is left out for video rooms, because
 * the vendor documents it only for audio rooms.
 */
export const getParametersToVerify = (parameters: OperationParameters): OperationParameters => {
  const { maxSeatCount: _, ...withoutSeatCount } = parameters
  return parameters.seatTemplate?.startsWith('Video') ? withoutSeatCount : parameters
}

/** Returns the names of the requested fields that an event confirms by reporting the requested value. */
export const getFieldsConfirmedBy = ({ kind, parameters }: RequestedChange, fact: Fact): readonly string[] => {
  const { newOwner, owner, ...info } = parameters
  if (fact.type === 'RoomDestroyed') {
    return kind === 'destroy-room' ? ['destroyed'] : []
  }
  const { to, exists } = getReportedOwners(fact)
  return [
    ...getMatchingFields(info, getReportedInfo(fact)),
    ...(owner !== undefined && owner === to && fact.type !== 'OwnerChanged' ? ['owner'] : []),
    ...(newOwner !== undefined && newOwner === to ? ['newOwner'] : []),
    ...(kind === 'destroy-room' && exists === false ? ['destroyed'] : []),
  ]
}

/** Returns the fields of `requested` that have the same value in `reported`. */
export const getMatchingFields = (requested: RoomInfo, reported: RoomInfo): readonly string[] =>
  getSharedFields(requested, reported).filter((field) => isSameValue(requested[field], reported[field]))

/** Returns the fields that appear in both `requested` and `reported` but cannot be compared, because one of the two values was erased. */
export const getErasedFields = (requested: RoomInfo, reported: RoomInfo): readonly string[] =>
  getSharedFields(requested, reported).filter((field) => requested[field] === null || reported[field] === null)

/** Returns the fields that appear in both `requested` and `reported`, whether or not their values match. */
export const getSharedFields = (requested: RoomInfo, reported: RoomInfo): readonly (keyof RoomInfo)[] =>
  (Object.keys(requested) as (keyof RoomInfo)[]).filter((field) => reported[field] !== undefined)

/** A callback can say `TakeSeatMode: None`, which no read returns. It does not tell which mode the room has. */
export const withoutUnknownSeatMode = (info: RoomInfo): RoomInfo => {
  if (info.takeSeatMode !== 'None') {
    return info
  }
  const { takeSeatMode: _, ...otherFields } = info
  return otherFields
}

/** The vendor can omit an empty `Category`, so its absence means that a request to clear it took effect. */
export const clearsCategory = ({ parameters }: RequestedChange): boolean => parameters.category?.length === 0

/** True for a value that the vendor may leave out instead of sending it. */
export const isEmptyValue = (value: unknown): boolean => value === '' || value === 0 || (Array.isArray(value) && value.length === 0)

/** Compares two field values, which are scalars or short lists of integers. */
export const isSameValue = (a: unknown, b: unknown): boolean =>
  Array.isArray(a) && Array.isArray(b) ? a.length === b.length && a.every((value, i) => value === b[i]) : a === b

/**
 * One piece of evidence about whether a command took effect.
 * - `as-asked`: `field` had the value that the command requested. For create and destroy commands, `field` can also be the pseudo-field
 *   `created` or `destroyed`.
 * - `former-value`: the vendor reported `value` as the previous value of `field`.
 * - `life-ended`: the room that the command targeted no longer exists. Not used for destroy commands.
 * - `end-reported`: a callback reported that the targeted room had ended.
 */
interface Finding {
  readonly kind: 'as-asked' | 'former-value' | 'life-ended' | 'end-reported'
  readonly field?: string
  readonly value?: unknown
}

/**
 * Evidence of whether an operation took effect, collected from room events that are not linked to the operation. `at` is the first time
 * after the request at which each finding was true (RFC 3339). The list is sorted, so the arrival order of the events does not matter.
 */
export type OperationEvidence = readonly (Finding & { readonly at: string })[]

const fieldMatched = (field: string): Finding => ({ kind: 'as-asked', field })
const lifeEnded: Finding = { kind: 'life-ended' }
const endReported: Finding = { kind: 'end-reported' }

interface PendingOperation extends RequestedChange, RequestTimes {
  /** The fields that the operation's own events have confirmed. A field stays confirmed even if its value changes later. */
  readonly seen: readonly string[]
  readonly evidence?: OperationEvidence
}

/** Adds evidence from an event that was recorded after the request but is not attributed to the operation. */
export const addEvidenceFromFact = <Operation extends PendingOperation>(operation: Operation, fact: RecordedFact): Operation => {
  // Only `RoomObserved` contains what the vendor returned. Other reconciliation events are inferred from it, so they are not evidence.
  if (fact.metadata.source === 'reconciliation' && fact.type !== 'RoomObserved') {
    return operation
  }
  const { occurredAt, timeSource } = withPlausibleTime(fact.metadata)
  // If only the receipt time is known, the event may have occurred before the request.
  const isAfterRequest = occurredAt > getVendorRequestTime(operation) && timeSource !== 'received'
  return isAfterRequest ? addFindings(operation, extractFindings(operation, fact), occurredAt) : operation
}

/**
 * Adds evidence to a pending operation when the vendor accepts a later command for the same room. For example, an accepted update proves
 * that an earlier create command succeeded, and an accepted create command proves that an earlier destroy command succeeded.
 * @param at When the vendor's acceptance was recorded, by the vendor's clock (RFC 3339).
 */
export const addEvidenceFromAcceptedCommand = <Operation extends PendingOperation>(
  operation: Operation,
  laterKind: OperationKind,
  at: string,
): Operation => {
  if (operation.kind === 'destroy-room') {
    return addFindings(operation, laterKind === 'create-room' ? [fieldMatched('destroyed')] : [], at)
  }
  return addFindings(operation, operation.kind === 'create-room' && laterKind !== 'create-room' ? [fieldMatched('created')] : [], at)
}

const getFindingKey = ({ kind, field, value }: Finding): string => JSON.stringify([kind, field, value])

/** Returns the earliest time at which a finding was true, or undefined if the operation's evidence does not contain the finding. */
const getFindingTime = ({ evidence }: PendingOperation, finding: Finding): string | undefined =>
  evidence?.find((known) => getFindingKey(known) === getFindingKey(finding))?.at

const addFindings = <Operation extends PendingOperation>(operation: Operation, findings: readonly Finding[], at: string): Operation => {
  const newFindings = findings.filter((finding) => {
    const knownTime = getFindingTime(operation, finding)
    return knownTime === undefined || at < knownTime
  })
  if (newFindings.length === 0) {
    return operation
  }
  const combined = [...(operation.evidence ?? []), ...newFindings.map((finding) => ({ ...finding, at }))]
  const findingsByKey = new Map(combined.map((finding) => [getFindingKey(finding), finding]))
  return { ...operation, evidence: [...findingsByKey.keys()].toSorted().map((key) => findingsByKey.get(key)!) }
}

const extractFindings = (operation: PendingOperation, fact: RecordedFact): readonly Finding[] => {
  const isGone = fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)
  // A room ID can be reused only after the room is gone, so `RoomCreated` proves that the old room was destroyed.
  if (operation.kind === 'destroy-room') {
    return isGone || fact.type === 'RoomCreated' ? [fieldMatched('destroyed')] : []
  }
  if (fact.type === 'RoomCreated' && !matchesCreate(operation, fact.data)) {
    return [lifeEnded, endReported]
  }
  const findings = [
    ...(isGone ? [lifeEnded] : []),
    ...(fact.type === 'RoomDestroyed' ? [endReported] : []),
    ...extractValueFindings(operation, fact),
  ]
  if (operation.kind !== 'create-room') {
    return findings
  }
  const provenFields = fact.type === 'RoomObserved' && isGone ? [] : ['created']
  // Once a field has been updated, its value at creation can no longer be checked, so assume that it had the requested value.
  const updatedFields = fact.type === 'RoomUpdated' ? getSharedFields(operation.parameters, fact.data.info) : []
  return [...findings, ...[...provenFields, ...updatedFields].map(fieldMatched)]
}

/** True if a room was created with the values that the operation requested. Otherwise, the new room is unrelated to the operation. */
const matchesCreate = (operation: PendingOperation, { owner, info }: Omit<ObservedRoom, 'exists'>): boolean =>
  operation.kind === 'create-room' &&
  getMismatchedFields({ ...operation, seen: [] }, { exists: true, owner, info: info && withoutUnknownSeatMode(info) }).length === 0

/** Returns a finding for each requested value that the event confirms, and for each previous value that the event reports. */
const extractValueFindings = (operation: PendingOperation, fact: RecordedFact): readonly Finding[] => {
  const previousValues = getPreviousValues(fact)
  const toFinding = (field: string): Finding =>
    isSameValue(previousValues[field], getRequestedValue(operation, field))
      ? fieldMatched(field)
      : { kind: 'former-value', field, value: previousValues[field] }
  const fieldsWithPreviousValue = getRequestedFields(operation).filter((field) => previousValues[field] !== undefined)
  return [...getFieldsConfirmedBy(operation, fact).map(fieldMatched), ...fieldsWithPreviousValue.map(toFinding)]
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
  getMismatchedFields(operation, observed).filter((field) => !isDuringTargetLife(operation, getFindingTime(operation, fieldMatched(field))))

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
  const bindingFields = getRequestedFields({ kind, parameters: getParametersToVerify(operation.parameters) })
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
  if (getFindingTime(operation, endReported) !== undefined) {
    return kind !== 'create-room' || isDuringTargetLife(operation, getFindingTime(operation, fieldMatched('created')))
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
const hasUnexplainedPreviousValue = (operation: PendingOperation, field: string, laterCommands: readonly RequestedChange[]): boolean =>
  (operation.evidence ?? [])
    .filter((finding) => finding.kind === 'former-value' && finding.field === field && isDuringTargetLife(operation, finding.at))
    .some(({ value }) => !laterCommands.some((command) => isSameValue(getValueSetBy(command, field), value)))

/**
 * True if the room that the operation targeted had not yet ended at time `at`. Always false if `at` is undefined. For a destroy command, it
 * does not matter whether the room had ended.
 */
const isDuringTargetLife = (operation: PendingOperation, at: string | undefined): boolean => {
  const end = getFindingTime(operation, lifeEnded)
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

/** True if the room state that the vendor returned is inconsistent with the event. */
export const contradicts = ({ exists, owner, info = {} }: ObservedRoom, fact: Fact): boolean => {
  switch (fact.type) {
    case 'RoomDestroyed':
      return exists
    case 'RoomCreated':
      return !exists
    case 'OwnerChanged':
      return exists && typeof owner === 'string' && owner !== fact.data.to
    case 'RoomUpdated':
      return (
        exists &&
        getSharedFields(withoutUnknownSeatMode(fact.data.info), withoutUnknownSeatMode(info)).some(
          (field) => !isSameValue(info[field], fact.data.info[field]),
        )
      )
    default:
      return false
  }
}
