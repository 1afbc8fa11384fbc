/** Folds requests, their outcomes, and vendor-reported events into the state of a room's operations. */
import { addCallback, confirmOperation } from './confirm-operation.js'
import { addEvidenceFromAcceptedCommand, addEvidenceFromFact } from './evidence.js'
import {
  getOperationId,
  isOperationOpen,
  isRequest,
  kindByRequestType,
  notAppliedRejectionCause,
  wasRejectedByCheck,
  type Operation,
} from './operation.js'
import type { RecordedFact, Request, RoomEvent, RoomEventMetadata } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { isOkFinding } from '../events/ok-finding.js'

/** Applies events, given in recording order, to a room's operations. Each event visits only its own operation and the open ones. */
export const foldIntoOperations = (initial: readonly Operation[], events: readonly RoomEvent[]): readonly Operation[] => {
  // Fast path: most events arrive when no operation is pending.
  if (events.every((event) => getOperationId(event) === undefined) && !initial.some(isOperationOpen)) {
    return initial
  }
  const operations = [...initial]
  const indexById = new Map<string | undefined, number>(operations.map(({ operationId }, index) => [operationId, index]))
  const openIndexes = new Set(operations.flatMap((operation, index) => (isOperationOpen(operation) ? index : [])))
  for (const event of events) {
    const ownIndex = indexById.get(getOperationId(event))
    if (isRequest(event)) {
      if (ownIndex === undefined) {
        indexById.set(event.data.operationId, operations.length)
        openIndexes.add(operations.length)
        operations.push(createOperation(event))
      }
      continue
    }
    for (const index of openIndexes) {
      if (index !== ownIndex) {
        const laterOperation = ownIndex !== undefined && ownIndex > index ? operations[ownIndex] : undefined
        operations[index] = collectEvidence(operations[index]!, event, laterOperation)
      }
    }
    if (ownIndex !== undefined) {
      operations[ownIndex] = dropEvidenceIfEnded(evolveOperation(operations[ownIndex]!, event, operations))
      if (!isOperationOpen(operations[ownIndex])) {
        openIndexes.delete(ownIndex)
      }
    }
  }
  return operations
}

/** Builds all operations from a stream's events, which must be in recording order. */
export const buildOperations = (events: readonly RoomEvent[]): readonly Operation[] => foldIntoOperations([], events)

/** Drops an operation's `evidence` once it is confirmed or rejected, because the evidence is no longer needed. */
const dropEvidenceIfEnded = (operation: Operation): Operation => {
  if (isOperationOpen(operation) || !operation.evidence) {
    return operation
  }
  const { evidence: _, ...ended } = operation
  return ended
}

/**
 * Collects evidence from an event that does not belong to the operation, such as a callback or the acceptance of a later command.
 * @param laterOperation The operation that the event belongs to, if that was requested later.
 */
const collectEvidence = (operation: Operation, event: RoomEvent, laterOperation: Operation | undefined): Operation => {
  if (isFact(event)) {
    return addEvidenceFromFact(operation, event)
  }
  const isOk = event.type === 'RequestAccepted' && event.data.vendor.errorCode === 0
  return isOk && laterOperation ? addEvidenceFromAcceptedCommand(operation, laterOperation.kind, event.metadata.occurredAt) : operation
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

const applyLinkedFact = (operation: Operation, fact: RecordedFact, operations: readonly Operation[]): Operation => {
  // The OK proves nothing that the operation does not know already. The check that follows it confirms the operation.
  if (isOkFinding(fact.metadata)) {
    return { ...operation, hasOkFinding: true }
  }
  const isCallback = fact.metadata.source === 'callback'
  const mayConfirm = isOperationOpen(operation) || (isCallback && wasRejectedByCheck(operation))
  const updated = mayConfirm ? confirmOperation(operation, fact, operations) : operation
  return isCallback && updated.confirmation?.eventId !== fact.id ? addCallback(updated, fact) : updated
}

const evolveOperation = (previous: Operation, event: RoomEvent, operations: readonly Operation[]): Operation => {
  const operation = { ...previous, revision: event.revision, updatedAt: event.metadata.recordedAt }
  if (isFact(event)) {
    return applyLinkedFact(operation, event, operations)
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
      const rejected = { ...responded, status: 'rejected', confirmation: null, vendor: response, cause } as const
      // The end of the call still decides whether a late callback is the operation's own.
      return wasRejectedByCheck(rejected) ? { ...rejected, answeredAt: operation.answeredAt ?? rejected.answeredAt } : rejected
    }
    case 'RequestUnresolved': {
      const { cause, vendor = operation.vendor } = event.data
      return isOperationOpen(operation) ? { ...responded, status: 'unresolved', cause, vendor } : operation
    }
    default:
      return operation
  }
}
