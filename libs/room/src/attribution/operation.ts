/** An operation, and what it requests. */
import { getMatchingFields } from '../events/compare-values.js'
import type {
  Fact,
  Notice,
  OperationKind,
  OperationParameters,
  Outcome,
  Request,
  Requester,
  RoomEvent,
  RoomEventMetadata,
  Statistics,
  VendorAnswer,
} from '../events/events.js'
import { factTypes } from '../events/fact-types.js'
import { getReportedInfo, getReportedOwners } from '../time/timeline.js'

export type OperationStatus = 'requested' | 'accepted' | 'confirmed' | 'rejected' | 'unresolved'

export interface Confirmation extends Pick<RoomEventMetadata, 'source' | 'occurredAt' | 'recordedAt'> {
  readonly eventId: string
  /** `ambiguous` if the operation is only the probable cause: another one may have caused its callback, or its callback is missing. */
  readonly attribution: 'unique' | 'ambiguous'
  /** The requested fields that were not confirmed by a callback or a reconciliation check. */
  readonly unverified?: readonly string[]
}

/**
 * One piece of evidence about whether a command took effect.
 * - `as-asked`: `field` had the value that the command requested. For create and destroy commands, `field` can also be the pseudo-field
 *   `created` or `destroyed`.
 * - `former-value`: the vendor reported `value` as the previous value of `field`.
 * - `life-ended`: the room that the command targeted no longer exists. Not used for destroy commands.
 * - `end-reported`: a callback reported that the targeted room had ended.
 */
export interface Clue {
  readonly kind: 'as-asked' | 'former-value' | 'life-ended' | 'end-reported'
  readonly field?: string
  readonly value?: unknown
}

/**
 * Evidence of whether an operation took effect, collected from room events that are not linked to the operation. `at` is the first time
 * after the request at which each clue was true (RFC 3339). The list is sorted, so the arrival order of the events does not matter.
 */
export type OperationEvidence = readonly (Clue & { readonly at: string })[]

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
  /** Set if the vendor's OK is stored as a finding, because the operation's callback was missing. */
  readonly hasOkFinding?: true
  readonly requestEventId: string
  /** The revision of the last event that belongs to this operation. */
  readonly revision: number
  /** When that event was recorded. Omitted while the request is the only event. */
  readonly updatedAt?: string
}

export const requestTypes: Readonly<Record<OperationKind, Request['type']>> = {
  'create-room': 'RoomCreationRequested',
  'update-room': 'RoomUpdateRequested',
  'change-owner': 'OwnerChangeRequested',
  'destroy-room': 'RoomDestructionRequested',
}
export const kindByRequestType = new Map(Object.entries(requestTypes).map(([kind, type]) => [type as string, kind as OperationKind]))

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

/** The rejection cause for a request without a clear response, if the room does not show its effect. */
export const notAsRequestedRejectionCause = 'not-as-requested'

/** True if the operation was rejected only because a read did not show its effect. Its callback can still prove the read misleading. */
export const wasRejectedByCheck = ({ status, cause }: Operation): boolean => status === 'rejected' && isCauseOfCheck(cause)

const isCauseOfCheck = (cause: string | null | undefined): boolean =>
  cause === notAppliedRejectionCause || cause === notAsRequestedRejectionCause

/** True for a rejection that no callback can overturn. */
export const isVendorRejection = (event: RoomEvent): boolean => event.type === 'RequestRejected' && !isCauseOfCheck(event.data.cause)

/** True for a transfer or an edit. */
export const setsValues = ({ kind }: Pick<Operation, 'kind'>): boolean => kind === 'change-owner' || kind === 'update-room'

/** True if the operation is still pending, meaning that it has not been confirmed or rejected yet. */
export const isOperationOpen = ({ status }: Pick<Operation, 'status'>): boolean => status !== 'confirmed' && status !== 'rejected'

/** True if the vendor responded to the command with OK. */
export const hasOk = ({ vendor }: Pick<Operation, 'vendor'>): boolean => vendor?.errorCode === 0

/** The vendor's response to a create if the same owner already has a live room with that ID. */
export const roomExistsErrorCode = 100010

/** True for a create that the vendor did not carry out, because the room was already live. It causes no callback. */
export const foundExistingRoom = ({ kind, vendor }: Pick<Operation, 'kind' | 'vendor'>): boolean =>
  kind === 'create-room' && vendor?.errorCode === roomExistsErrorCode

export const isRequest = (event: RoomEvent): event is RoomEvent & Request => kindByRequestType.has(event.type)

/** Returns the ID of the operation that an event belongs to, if any. */
export const getOperationId = (event: RoomEvent): string | undefined =>
  'operationId' in event.data ? event.data.operationId : event.metadata.operationId

export interface RequestedChange {
  readonly kind: OperationKind
  readonly parameters: OperationParameters
}

/**
 * Returns the names of the requested fields that the vendor's events can confirm. A destroy command has no fields, so the placeholder
 * `destroyed` is returned for it.
 */
export const getRequestedFields = ({ kind, parameters }: RequestedChange): readonly string[] =>
  kind === 'destroy-room' ? ['destroyed'] : Object.keys(parameters).filter((field) => field !== 'seatTemplate')

/**
 * Returns the parameters that a room must match for the command to count as successful. The vendor does not document `maxMemberCount` for
 * a create, and documents `maxSeatCount` only for audio rooms, so it may ignore them.
 */
export const getParametersToVerify = ({ kind, parameters }: RequestedChange): OperationParameters => {
  if (kind !== 'create-room') {
    return parameters
  }
  const { maxMemberCount: _, maxSeatCount, ...documented } = parameters
  return maxSeatCount === undefined || parameters.seatTemplate?.startsWith('Video') ? documented : { ...documented, maxSeatCount }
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

/** The vendor can omit an empty `Category`, so its absence means that a request to clear it took effect. */
export const clearsCategory = ({ parameters }: RequestedChange): boolean => parameters.category?.length === 0

/** True if both commands request a value for the same field. */
export const sharesField = (command: RequestedChange, other: RequestedChange): boolean =>
  getRequestedFields(command).some((field) => field in other.parameters)
