import {
  factTypes,
  isFact,
  type Fact,
  type Notice,
  type OperationKind,
  type OperationParameters,
  type Outcome,
  type RecordedFact,
  type Request,
  type Requester,
  type RoomEvent,
  type RoomEventMetadata,
  type Statistics,
  type VendorAnswer,
} from './events.js'
import {
  getRequestedFields,
  getContradictedFields,
  getFieldsConfirmedBy,
  isFieldSuperseded,
  addEvidenceFromFact,
  addEvidenceFromAcceptance,
  type OperationEvidence,
  type ObservedRoom,
} from './evidence.js'

export type OperationStatus = 'requested' | 'accepted' | 'confirmed' | 'rejected' | 'unresolved'

export interface Confirmation extends Pick<RoomEventMetadata, 'source' | 'occurredAt' | 'recordedAt'> {
  readonly eventId: string
  readonly attribution: 'unique' | 'ambiguous'
  /** Requested fields that neither an answering callback nor the look at the vendor showed. */
  readonly unverified?: readonly string[]
}

/** A command on its way: requested, sent, answered, and seen to have happened. */
export interface Operation {
  readonly operationId: string
  readonly roomId: string
  readonly kind: OperationKind
  readonly status: OperationStatus
  readonly requestedBy: Requester
  readonly requestedAt: string
  readonly reason: string | null
  readonly parameters: OperationParameters
  readonly vendor: (VendorAnswer & { readonly statistics?: Statistics }) | null
  readonly confirmation: Confirmation | null
  /** Why it is unresolved, or why it was rejected where the vendor did not refuse. */
  readonly cause: string | null
  /** When the vendor last answered, or was given up on. */
  readonly answeredAt: string | null
  /** Asked-for fields that its own facts have shown so far. */
  readonly seen: readonly string[]
  /** Evidence from other facts of the room since the request, while it is open; absent if there is none. */
  readonly evidence?: OperationEvidence
  readonly requestEventId: string
  /** Of the newest event that concerns it. */
  readonly revision: number
}

export const requestTypes: Readonly<Record<OperationKind, Request['type']>> = {
  'create-room': 'RoomCreationRequested',
  'update-room': 'RoomUpdateRequested',
  'change-owner': 'OwnerChangeRequested',
  'destroy-room': 'RoomDestructionRequested',
}
const kinds = new Map(Object.entries(requestTypes).map(([kind, type]) => [type as string, kind as OperationKind]))

export const outcomeTypes = ['RequestAccepted', 'RequestRejected', 'RequestUnresolved'] as const satisfies readonly Outcome['type'][]

/** Every type of event that stands in a room's stream. */
export const roomEventTypes: readonly string[] = [...factTypes, ...kinds.keys(), ...outcomeTypes, 'SubjectErased' satisfies Notice['type']]

const callTypes = new Set<string>([...kinds.keys(), ...outcomeTypes])

/** Tells requests and outcomes from facts, and from what else stands in a room's stream. */
export const isRequestOrOutcome = ({ type }: { readonly type: string }): boolean => callTypes.has(type)

/** The cause of a rejection although the vendor had said OK: its room stayed as it was. */
export const acceptedButNotDone = 'accepted-but-not-done'

/** Not yet confirmed and not rejected: the service still owes an answer. */
export const isOperationOpen = ({ status }: Pick<Operation, 'status'>): boolean => status !== 'confirmed' && status !== 'rejected'

/** True if the outcome is an anomaly: not done though the vendor had said OK, or confirmed by no callback. */
export const isAnomalousOperation = ({ cause, confirmation }: Operation): boolean =>
  cause === acceptedButNotDone || confirmation?.source === 'reconciliation'

/** Takes one event of the room's stream into account, in the order of recording. */
export const evolveOperations = (operations: readonly Operation[], event: RoomEvent): readonly Operation[] => {
  if (isRequest(event)) {
    return [...operations, requested(event)]
  }
  const operationId = getOperationId(event)
  // Most facts come when all operations have ended.
  if (operationId === undefined && !operations.some(isOperationOpen)) {
    return operations
  }
  return operations.map((operation) => {
    if (operation.operationId === operationId) {
      return withoutEvidence(evolveOperation(operation, event, operations))
    }
    return isOperationOpen(operation) ? noteOther(operation, event, operations) : operation
  })
}

/** The operations of all events of a stream, in the order of recording: each on its own where possible, for there may be thousands. */
export const buildOperations = (recorded: readonly RoomEvent[]): readonly Operation[] => {
  let all: readonly Operation[] | undefined
  const byId = Map.groupBy(recorded, getOperationId)
  byId.delete(undefined)
  return [...byId].flatMap(([id, events]) => {
    const alone = events.reduce(evolveOperations, [])
    // A look is judged by evidence from other events, and so is a look that is yet to come.
    if (!alone.some(isOperationOpen) && !events.some(({ type }) => type === 'RoomObserved')) {
      return alone
    }
    all ??= recorded.reduce(evolveOperations, [])
    return all.filter(({ operationId }) => operationId === id)
  })
}

/** Tells requests from outcomes and facts. */
export const isRequest = (event: RoomEvent): event is RoomEvent & Request => kinds.has(event.type)

/** The operation that an event concerns. */
export const getOperationId = (event: RoomEvent): string | undefined =>
  'operationId' in event.data ? event.data.operationId : event.metadata.operationId

/** Nothing needs to be proven of an operation that has ended. */
const withoutEvidence = (operation: Operation): Operation => {
  if (isOperationOpen(operation) || !operation.evidence) {
    return operation
  }
  const { evidence: _, ...ended } = operation
  return ended
}

/** Takes into account what is not its own: a fact, or the vendor's OK to another command. */
const noteOther = (operation: Operation, event: RoomEvent, operations: readonly Operation[]): Operation => {
  if (isFact(event)) {
    return addEvidenceFromFact(operation, event)
  }
  if (event.type !== 'RequestAccepted' || event.data.vendor.errorCode !== 0) {
    return operation
  }
  const place = operations.findIndex(({ operationId }) => operationId === event.data.operationId)
  return place > operations.indexOf(operation)
    ? addEvidenceFromAcceptance(operation, operations[place]!.kind, event.metadata.recordedAt)
    : operation
}

const requested = ({ id, type, data, metadata, revision }: RoomEvent & Request): Operation => ({
  operationId: data.operationId,
  roomId: data.roomId,
  kind: kinds.get(type)!,
  status: 'requested',
  requestedBy: data.requestedBy,
  requestedAt: metadata.recordedAt,
  reason: data.reason ?? null,
  parameters: data.parameters,
  vendor: null,
  confirmation: null,
  cause: null,
  answeredAt: null,
  seen: [],
  requestEventId: id,
  revision,
})

const evolveOperation = (before: Operation, event: RoomEvent, operations: readonly Operation[]): Operation => {
  const operation = { ...before, revision: event.revision }
  if (isFact(event)) {
    return isOperationOpen(operation) ? confirm(operation, event, operations) : operation
  }
  const answered = { ...operation, answeredAt: event.metadata.recordedAt }
  switch (event.type) {
    case 'RequestAccepted': {
      const { vendor, statistics } = event.data
      const status = isOperationOpen(operation) ? 'accepted' : operation.status
      return { ...answered, status, cause: null, vendor: { ...vendor, ...(statistics && { statistics }) } }
    }
    case 'RequestRejected': {
      const { vendor, cause = null } = event.data
      // The ledger's own finding takes no answer of the vendor's away: it said OK, and there may be statistics with it.
      const isOwnFinding = cause === acceptedButNotDone || Object.keys(vendor).length === 0
      // A clear refusal outweighs an inferred confirmation: somebody else caused the fact.
      return { ...answered, status: 'rejected', confirmation: null, vendor: isOwnFinding ? (operation.vendor ?? vendor) : vendor, cause }
    }
    case 'RequestUnresolved': {
      const { cause, vendor = operation.vendor } = event.data
      return isOperationOpen(operation) ? { ...answered, status: 'unresolved', cause, vendor } : operation
    }
    default:
      return operation
  }
}

/** Facts that end an operation of their kind, whatever of it they show. */
const wholeAnswers: Partial<Record<OperationKind, Fact['type']>> = {
  'create-room': 'RoomCreated',
  'change-owner': 'OwnerChanged',
  'destroy-room': 'RoomDestroyed',
}

/** Options of a create that its callback may omit or override. No read follows that callback, so they stay unverified. */
const createOptions: ReadonlySet<string> = new Set(['maxSeatCount', 'isUnlimitedRoomEnabled', 'isCloudRecordEnabled'])

const confirm = (operation: Operation, event: RecordedFact, operations: readonly Operation[]): Operation => {
  const { source, occurredAt, recordedAt, attribution = 'unique' } = event.metadata
  const isLook = event.type === 'RoomObserved'
  // Earlier versions called such a look a confirmation.
  if (isLook && isContradicted(operation, event.data, operations)) {
    return operation.status === 'accepted'
      ? { ...operation, status: 'rejected', answeredAt: recordedAt, confirmation: null, cause: acceptedButNotDone }
      : operation
  }
  const seen = [...new Set([...operation.seen, ...getFieldsConfirmedBy(operation, event)])]
  const missing = getRequestedFields(operation).filter((field) => !seen.includes(field))
  // The fields of an update may come apart, and what a look found changed is only part of what the look itself will show.
  if (missing.length > 0 && !isLook && event.type !== wholeAnswers[operation.kind]) {
    return { ...operation, seen }
  }
  const unverified = isLook ? missing : missing.filter((field) => createOptions.has(field))
  return {
    ...operation,
    status: 'confirmed',
    seen,
    cause: null,
    confirmation: { eventId: event.id, source, occurredAt, recordedAt, attribution, ...(unverified.length > 0 && { unverified }) },
  }
}

/**
 * True if a look at the vendor shows that an operation was not done: a requested field is otherwise, no fact showed it to have
 * been so since the request, and no later command of ours explains what it is now.
 *
 * Facts that prove it: a room that was created again since then was destroyed; one that was destroyed since then had been created;
 * an owner whom the vendor names as the one before had become it; values that the vendor gives as the last ones of a room had
 * been set. Without such a fact, and where nothing else explains the difference, the look counts, for a room that is gone as for
 * one that exists: "done" would stand on the vendor's OK alone.
 * @param operations of the room, in the order of the requests
 */
export const isContradicted = (operation: Operation, look: ObservedRoom, operations: readonly Operation[]): boolean => {
  const denied = getContradictedFields(operation, look)
  if (denied.length === 0) {
    return false
  }
  const place = operations.findIndex(({ operationId }) => operationId === operation.operationId)
  const later = operations.slice(place + 1).filter(({ status }) => status !== 'rejected')
  return denied.some((field) => !isFieldSuperseded(operation, field, look, later))
}
