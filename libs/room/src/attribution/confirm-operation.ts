/** Confirms an operation with a fact that is linked to it. */
import type { Fact, OperationKind, RecordedFact } from '../events/events.js'
import { getFieldsConfirmedBy, getRequestedFields, notAppliedRejectionCause, type Operation } from './operation.js'
import { getErasedFields } from '../events/compare-values.js'
import { getReportedInfo, withPlausibleTime } from '../time/timeline.js'
import { isOperationContradicted } from './evidence.js'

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
const createOptions: ReadonlySet<string> = new Set(['maxSeatCount', 'isUnlimitedRoomEnabled', 'isCloudRecordEnabled'])

export const confirmOperation = (operation: Operation, event: RecordedFact, operations: readonly Operation[]): Operation => {
  const { source, occurredAt, recordedAt, attribution = 'unique' } = withPlausibleTime(event.metadata)
  const isCheck = event.type === 'RoomObserved'
  // A reconciliation check that is linked to an operation does not always confirm it. Earlier releases also linked a check if it showed
  // that the operation had failed, and those events may still be in the store.
  if (isCheck && isOperationContradicted(operation, event.data, operations)) {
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
  // A check stores each change that it finds before its `RoomObserved`, which has `occurredAfter` only if the ledger knew the room.
  const foundNoChange = isCheck && operation.seen.length === 0 && missing.length === 0 && event.metadata.occurredAfter !== undefined
  const setsValues = operation.kind === 'change-owner' || operation.kind === 'update-room'
  return {
    ...operation,
    ...(foundNoChange && setsValues && { changedNothing: true }),
    status: 'confirmed',
    seen,
    cause: null,
    confirmation: { eventId: event.id, source, occurredAt, recordedAt, attribution, ...(unverified.length > 0 && { unverified }) },
  }
}
