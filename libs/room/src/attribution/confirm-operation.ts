/** Confirms an operation with a fact that is linked to it. */
import { isOperationContradicted } from './evidence.js'
import { getFieldsConfirmedBy, getRequestedFields, notAppliedRejectionCause, setsValues, type Operation } from './operation.js'
import { getErasedFields } from '../events/compare-values.js'
import type { Fact, OperationKind, RecordedFact, RoomEventMetadata } from '../events/events.js'
import { getReportedInfo, withPlausibleTime } from '../time/timeline.js'

/** The event type that confirms each kind of operation, even if the event does not report every requested field. */
const confirmingFactTypes: Partial<Record<OperationKind, Fact['type']>> = {
  'create-room': 'RoomCreated',
  'change-owner': 'OwnerChanged',
  'destroy-room': 'RoomDestroyed',
}

/**
 * The room creation options that the create callback may omit or report with a different value. If that happens, the option is listed as
 * unverified, because the room is not fetched again after the callback.
 */
const createOptions: ReadonlySet<string> = new Set(['maxMemberCount', 'maxSeatCount', 'isUnlimitedRoomEnabled', 'isCloudRecordEnabled'])

/** Applies a linked callback, finding, or check to an operation that has no confirmation yet. */
export const confirmOperation = (operation: Operation, event: RecordedFact, operations: readonly Operation[]): Operation => {
  const { source, occurredAt, recordedAt, attribution = 'unique' } = withPlausibleTime(event.metadata)
  const isCheck = event.type === 'RoomObserved'
  // Earlier releases also linked a check that showed that the operation had failed. They never called such a link ambiguous.
  if (isCheck && attribution === 'unique' && isOperationContradicted(operation, event.data, operations)) {
    return operation.status === 'accepted'
      ? { ...operation, status: 'rejected', answeredAt: recordedAt, confirmation: null, cause: notAppliedRejectionCause }
      : operation
  }
  // Count erased fields as confirmed. Their values matched when the event was linked to the operation, and erasing them must not make the
  // operation pending again.
  const erasedFields = getErasedFields(operation.parameters, getReportedInfo(event))
  const seen = [...new Set([...operation.seen, ...getFieldsConfirmedBy(operation, event), ...erasedFields])]
  const missing = getRequestedFields(operation).filter((field) => !seen.includes(field))
  // Keep the operation pending until its remaining fields are confirmed. The fields of one update can arrive in several callbacks, and a
  // reconciliation check stores its change events before its final `RoomObserved` event.
  if (missing.length > 0 && !isCheck && event.type !== confirmingFactTypes[operation.kind]) {
    return { ...operation, seen }
  }
  const unverified = isCheck ? missing : missing.filter((field) => createOptions.has(field))
  return {
    ...operation,
    ...(isCheck && hasChangedNothing(operation, event) && { changedNothing: true }),
    status: 'confirmed',
    seen,
    cause: null,
    confirmation: { eventId: event.id, source, occurredAt, recordedAt, attribution, ...(unverified.length > 0 && { unverified }) },
  }
}

/**
 * True if the operation's check shows every requested value, and the ledger already had them all. Otherwise, a finding would have been
 * linked to the operation before the check. A check has `occurredAfter` only if the ledger knew the room.
 */
export const hasChangedNothing = (
  operation: Operation,
  check: Fact & { readonly metadata: Pick<RoomEventMetadata, 'occurredAfter'> },
): boolean => {
  const shownFields = [...getFieldsConfirmedBy(operation, check), ...getErasedFields(operation.parameters, getReportedInfo(check))]
  const hasFinding = operation.seen.length > 0 || operation.hasOkFinding
  const showsAll = getRequestedFields(operation).every((field) => shownFields.includes(field))
  return setsValues(operation) && !hasFinding && showsAll && check.metadata.occurredAfter !== undefined
}

/** Applies a callback that is linked to an operation without having confirmed it: it came after the check, or lacks a field. */
export const addCallback = (operation: Operation, callback: RecordedFact): Operation => {
  const marks = {
    hasCallback: true,
    ...(callback.metadata.attribution === 'ambiguous' && { hasAmbiguousCallback: true as const }),
  } as const
  if (!operation.confirmation?.unverified) {
    return { ...operation, ...marks }
  }
  const { unverified: formerlyUnverified, ...confirmation } = operation.confirmation
  const shownFields = getFieldsConfirmedBy(operation, callback)
  const unverified = formerlyUnverified.filter((field) => !shownFields.includes(field))
  return { ...operation, ...marks, confirmation: { ...confirmation, ...(unverified.length > 0 && { unverified }) } }
}
