/** Folds requests, their outcomes, and vendor-reported events into the state of a room's operations. */
import type {
  Fact,
  Notice,
  OperationKind,
  OperationParameters,
  Outcome,
  RecordedFact,
  Request,
  Requester,
  RoomEvent,
  RoomEventMetadata,
  Statistics,
  VendorAnswer,
} from '../events/events.js'
import { factTypes, isFact } from '../events/fact-types.js'
import {
  addEvidenceFromAcceptedCommand,
  addEvidenceFromFact,
  getContradictedFields,
  getErasedFields,
  getFieldsConfirmedBy,
  getRequestedFields,
  isFieldSuperseded,
  type ObservedRoom,
  type OperationEvidence,
} from './compare-reports.js'
import { getReportedInfo, withPlausibleTime } from '../time/timeline.js'

export type OperationStatus = 'requested' | 'accepted' | 'confirmed' | 'rejected' | 'unresolved'

export interface Confirmation extends Pick<RoomEventMetadata, 'source' | 'occurredAt' | 'recordedAt'> {
  readonly eventId: string
  readonly attribution: 'unique' | 'ambiguous'
  /** The requested fields that were not confirmed by a callback or a reconciliation check. */
  readonly unverified?: readonly string[]
}

/** A command, tracked from the request through the vendor's response to its confirmation or rejection. */
export interface Operation {
  readonly operationId: string
  readonly roomId: string
  readonly kind: OperationKind
  readonly status: OperationStatus
  readonly requestedBy: Requester
  readonly requestedAt: string
  /** The vendor's time minus ours when the operation was requested, in milliseconds. Omitted if the clocks agreed. */
  readonly clockOffsetMs?: number
  readonly reason: string | null
  /** Present if a reason was given, and an erasure has removed it. */
  readonly reasonErased?: true
  readonly parameters: OperationParameters
  readonly vendor: (VendorAnswer & { readonly statistics?: Statistics }) | null
  readonly confirmation: Confirmation | null
  /** Why the operation is unresolved or was rejected by the ledger. Null if the vendor rejected the operation. */
  readonly cause: string | null
  /** When the vendor last responded, or when the service stopped waiting for a response. */
  readonly answeredAt: string | null
  /** The requested fields that have been confirmed so far by events attributed to this operation. */
  readonly seen: readonly string[]
  /**
   * Evidence of whether the operation took effect, collected from the room's other events since the request. Omitted if there is no
   * evidence, or once the operation is confirmed or rejected.
   */
  readonly evidence?: OperationEvidence
  /** Set if the confirming check found the requested values already in the ledger, so that no callback was due. */
  readonly changedNothing?: true
  /** Set if the operation has a callback, although that callback did not confirm it: it came after the check, or lacked a field. */
  readonly hasCallback?: true
  /** Set if another operation may have caused such a callback. */
  readonly hasAmbiguousCallback?: true
  readonly requestEventId: string
  /** The revision of the last event that belongs to this operation. */
  readonly revision: number
}

export const requestTypes: Readonly<Record<OperationKind, Request['type']>> = {
  'create-room': 'RoomCreationRequested',
  'update-room': 'RoomUpdateRequested',
  'change-owner': 'OwnerChangeRequested',
  'destroy-room': 'RoomDestructionRequested',
}
const kindByRequestType = new Map(Object.entries(requestTypes).map(([kind, type]) => [type as string, kind as OperationKind]))

export const outcomeTypes = ['RequestAccepted', 'RequestRejected', 'RequestUnresolved'] as const satisfies readonly Outcome['type'][]

/** All event types in a room's stream: vendor-reported events, requests, outcomes, and notices. */
export const roomEventTypes: readonly string[] = [
  ...factTypes,
  ...kindByRequestType.keys(),
  ...outcomeTypes,
  'SubjectErased' satisfies Notice['type'],
]

const requestAndOutcomeTypes = new Set<string>([...kindByRequestType.keys(), ...outcomeTypes])

export const isRequestOrOutcome = ({ type }: { readonly type: string }): boolean => requestAndOutcomeTypes.has(type)

/** The rejection cause for a request that the vendor accepted but did not carry out. */
export const notAppliedRejectionCause = 'accepted-but-not-done'

/** True if the operation is still pending, meaning that it has not been confirmed or rejected yet. */
export const isOperationOpen = ({ status }: Pick<Operation, 'status'>): boolean => status !== 'confirmed' && status !== 'rejected'

/** The vendor's response to a create if the same owner already has a live room with that ID. */
export const roomExistsErrorCode = 100010

/** True for a create that the vendor did not carry out, because the room was already live. It causes no callback. */
export const foundExistingRoom = ({ kind, vendor }: Pick<Operation, 'kind' | 'vendor'>): boolean =>
  kind === 'create-room' && vendor?.errorCode === roomExistsErrorCode

/** True if only a reconciliation check confirmed the operation, although it should have caused a callback. A `notice` alone need not. */
export const lacksCallback = (operation: Operation): boolean => {
  const { confirmation, changedNothing, hasCallback, parameters } = operation
  if (confirmation?.source !== 'reconciliation' || hasCallback) {
    return false
  }
  return !changedNothing && !foundExistingRoom(operation) && Object.keys(parameters).join() !== 'notice'
}

/**
 * True for a confirmed operation that may have had no effect. The room is as requested, but the vendor did not respond with OK, so someone
 * else may have made the change. The operation's own callback removes the doubt, except for a destroy.
 */
export const isDoubtfulOperation = (operation: Operation): boolean => {
  const { kind, status, vendor } = operation
  if (status !== 'confirmed' || vendor?.errorCode === 0 || foundExistingRoom(operation)) {
    return false
  }
  return kind === 'destroy-room' || !hasCertainCallback(operation)
}

const hasCertainCallback = ({ confirmation, hasCallback, hasAmbiguousCallback }: Operation): boolean =>
  (confirmation?.source === 'callback' && confirmation.attribution === 'unique') || (hasCallback === true && !hasAmbiguousCallback)

/** True if the vendor accepted the operation but did not carry it out, or did not report it. */
export const isAnomalousOperation = (operation: Operation): boolean =>
  operation.cause === notAppliedRejectionCause || lacksCallback(operation)

/** Applies one event to a room's operations. Events must be applied in recording order. */
export const evolveOperations = (operations: readonly Operation[], event: RoomEvent): readonly Operation[] => {
  if (isRequest(event)) {
    const isRepeated = operations.some(({ requestEventId }) => requestEventId === event.id)
    return isRepeated ? operations : [...operations, createOperation(event)]
  }
  const operationId = getOperationId(event)
  // Fast path: most events arrive when no operation is pending.
  if (operationId === undefined && !operations.some(isOperationOpen)) {
    return operations
  }
  return operations.map((operation) => {
    if (operation.operationId === operationId) {
      return dropEvidenceIfEnded(evolveOperation(operation, event, operations))
    }
    return isOperationOpen(operation) ? collectEvidence(operation, event, operations) : operation
  })
}

/**
 * Builds all operations from a stream's events, which must be in recording order. A room may have thousands of operations, so an operation
 * is built from its own events alone whenever other events cannot affect its result.
 */
export const buildOperations = (events: readonly RoomEvent[]): readonly Operation[] => {
  let fullyFolded: readonly Operation[] | undefined
  const eventsByOperationId = Map.groupBy(events, getOperationId)
  eventsByOperationId.delete(undefined)
  return [...eventsByOperationId].flatMap(([id, ownEvents]) => {
    const foldedAlone = ownEvents.reduce(evolveOperations, [])
    // An operation can normally be built from its own events alone. The exception is an operation that is still pending or was resolved by
    // reconciliation, because its result also depends on the room's other events.
    if (!foldedAlone.some(isOperationOpen) && !ownEvents.some(({ type }) => type === 'RoomObserved')) {
      return foldedAlone
    }
    fullyFolded ??= events.reduce(evolveOperations, [])
    return fullyFolded.filter(({ operationId }) => operationId === id)
  })
}

export const isRequest = (event: RoomEvent): event is RoomEvent & Request => kindByRequestType.has(event.type)

/** Returns the ID of the operation that an event belongs to, if any. */
export const getOperationId = (event: RoomEvent): string | undefined =>
  'operationId' in event.data ? event.data.operationId : event.metadata.operationId

/** Drops an operation's `evidence` once it is confirmed or rejected, because the evidence is no longer needed. */
const dropEvidenceIfEnded = (operation: Operation): Operation => {
  if (isOperationOpen(operation) || !operation.evidence) {
    return operation
  }
  const { evidence: _, ...ended } = operation
  return ended
}

/** Collects evidence from an event that does not belong to the operation, such as a callback or the acceptance of a later command. */
const collectEvidence = (operation: Operation, event: RoomEvent, operations: readonly Operation[]): Operation => {
  if (isFact(event)) {
    return addEvidenceFromFact(operation, event)
  }
  if (event.type !== 'RequestAccepted' || event.data.vendor.errorCode !== 0) {
    return operation
  }
  const acceptedIndex = operations.findIndex(({ operationId }) => operationId === event.data.operationId)
  if (acceptedIndex <= operations.indexOf(operation)) {
    return operation
  }
  return addEvidenceFromAcceptedCommand(operation, operations[acceptedIndex]!.kind, event.metadata.occurredAt)
}

const readClockOffset = ({ occurredAt, recordedAt }: RoomEventMetadata): Pick<Operation, 'clockOffsetMs'> =>
  occurredAt === recordedAt ? {} : { clockOffsetMs: Date.parse(occurredAt) - Date.parse(recordedAt) }

const createOperation = ({ id, type, data, metadata, revision }: RoomEvent & Request): Operation => ({
  operationId: data.operationId,
  roomId: data.roomId,
  kind: kindByRequestType.get(type)!,
  status: 'requested',
  requestedBy: data.requestedBy,
  requestedAt: metadata.recordedAt,
  ...readClockOffset(metadata),
  reason: data.reason ?? null,
  ...(data.reason === null && { reasonErased: true }),
  parameters: data.parameters,
  vendor: null,
  confirmation: null,
  cause: null,
  answeredAt: null,
  seen: [],
  requestEventId: id,
  revision,
})

const evolveOperation = (previous: Operation, event: RoomEvent, operations: readonly Operation[]): Operation => {
  const operation = { ...previous, revision: event.revision }
  if (isFact(event)) {
    const updated = isOperationOpen(operation) ? applyAttributedFact(operation, event, operations) : operation
    const { source, attribution } = event.metadata
    if (source !== 'callback' || updated.confirmation?.eventId === event.id) {
      return updated
    }
    return { ...updated, hasCallback: true, ...(attribution === 'ambiguous' && { hasAmbiguousCallback: true }) }
  }
  // The vendor's response can be the first sign that the clocks differ.
  const responded = {
    ...(operation.answeredAt === null && readClockOffset(event.metadata)),
    ...operation,
    answeredAt: event.metadata.recordedAt,
  }
  switch (event.type) {
    case 'RequestAccepted': {
      const { vendor, statistics } = event.data
      const status = isOperationOpen(operation) ? 'accepted' : operation.status
      return { ...responded, status, cause: null, vendor: { ...vendor, ...(statistics && { statistics }) } }
    }
    case 'RequestRejected': {
      const { vendor, cause = null } = event.data
      // If the ledger itself rejects the operation, keep the vendor's earlier response and statistics.
      const isRejectedByLedger = cause === notAppliedRejectionCause || Object.keys(vendor).length === 0
      const response = isRejectedByLedger ? (operation.vendor ?? vendor) : vendor
      // A rejection overrides an earlier confirmation. If the vendor rejected our request, someone else must have made the matching change.
      return { ...responded, status: 'rejected', confirmation: null, vendor: response, cause }
    }
    case 'RequestUnresolved': {
      const { cause, vendor = operation.vendor } = event.data
      return isOperationOpen(operation) ? { ...responded, status: 'unresolved', cause, vendor } : operation
    }
    default:
      return operation
  }
}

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

const applyAttributedFact = (operation: Operation, event: RecordedFact, operations: readonly Operation[]): Operation => {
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
export const isOperationContradicted = (operation: Operation, observed: ObservedRoom, operations: readonly Operation[]): boolean => {
  const contradictedFields = getContradictedFields(operation, observed)
  if (contradictedFields.length === 0) {
    return false
  }
  const index = operations.findIndex(({ operationId }) => operationId === operation.operationId)
  const laterCommands = operations.slice(index + 1).filter(({ status }) => status !== 'rejected')
  return contradictedFields.some((field) => !isFieldSuperseded(operation, field, observed, laterCommands))
}
