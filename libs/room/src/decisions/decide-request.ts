/** Decides whether to record a client's command. */
import type { UncommittedRoomEvent } from './decide-vendor-event.js'
import { isUnchangedSince } from './unchanged-since.js'
import type { OperationKind, RecordedFact, Request } from '../events/events.js'
import { getSharedFields, isSameValue } from '../events/compare-values.js'
import { isOperationOpen, requestTypes, type RequestedChange, type Operation } from '../attribution/operation.js'
import { precedesRequest } from '../attribution/call-times.js'
import type { Life, RoomState } from '../state/room-state.js'
import { foldFacts } from '../state/fold.js'

type RequestData = Request['data']

export interface OperationCommand extends RequestData {
  readonly kind: OperationKind
  readonly requestId: string
  /** The room must not have changed since one of these revisions. `*` matches any revision of a known room. */
  readonly ifMatch?: readonly (number | '*')[]
  /** The number of the broadcast that must still be live. */
  readonly life?: number | undefined
  /** If set, no other requester may have an open operation on the same value that was requested after this time. */
  readonly conflictsAfter?: string | undefined
  /** The ID of an operation that the vendor throttled, and that this command sends again. */
  readonly retryOf?: string | undefined
  /** Selects the operations that the vendor refused, other than by throttling. They do not outdate a retry. */
  readonly wasRefused?: (operation: Operation) => boolean
}

export type RequestDecision =
  | { readonly ok: true; readonly events: readonly UncommittedRoomEvent[] }
  | {
      readonly ok: false
      readonly refusal: 'precondition-failed' | 'other-life' | 'life-may-have-ended' | 'conflicting-operation' | 'retry-outdated'
      /** The room's current revision, or -1 if the room is unknown. */
      readonly revision: number
    }

/** Decides whether to record a request. A request is recorded once per operation ID, and only if its preconditions hold. */
export const decideRequest = (state: RoomState, command: OperationCommand): RequestDecision => {
  const { operationId, roomId, parameters, reason, requestedBy, ifMatch, retryOf, wasRefused } = command
  if (state.operations.some((operation) => operation.operationId === operationId)) {
    return { ok: true, events: [] }
  }
  // A room that has never existed has no revision, even if its stream contains a reconciliation check that found no room.
  const revision = state.life ? state.factRevision : -1
  if (retryOf !== undefined && isRetryOutdated(state, retryOf, wasRefused)) {
    return { ok: false, refusal: 'retry-outdated', revision }
  }
  if (ifMatch && !(revision >= 0 && ifMatch.some((match) => match === '*' || isUnchangedSince(state, match)))) {
    return { ok: false, refusal: 'precondition-failed', revision }
  }
  if (command.life !== undefined && (state.life?.life !== command.life || state.life.status !== 'active')) {
    return { ok: false, refusal: 'other-life', revision }
  }
  if (command.life !== undefined && state.operations.some((operation) => mayHaveEndedLife(state, operation))) {
    return { ok: false, refusal: 'life-may-have-ended', revision }
  }
  if (state.operations.some((operation) => isConflict(operation, command))) {
    return { ok: false, refusal: 'conflicting-operation', revision }
  }
  const data = { operationId, roomId, parameters, ...(reason !== undefined && { reason }), requestedBy }
  const actor = { kind: 'apiClient', id: requestedBy.id } as const
  const event = { type: requestTypes[command.kind], data }
  return {
    ok: true,
    events: [{ id: command.requestId, event, metadata: { timeSource: 'received', source: 'command', actor, $correlationId: operationId } }],
  }
}

const changesWholeRoom = ({ kind }: RequestedChange): boolean => kind === 'create-room' || kind === 'destroy-room'

const changeSameValue = (a: RequestedChange, b: RequestedChange): boolean =>
  changesWholeRoom(a) || changesWholeRoom(b) || Object.keys(a.parameters).some((field) => field in b.parameters)

const isConflict = (operation: Operation, command: OperationCommand): boolean => {
  const { conflictsAfter, requestedBy } = command
  if (conflictsAfter === undefined || !isOperationOpen(operation) || operation.requestedAt <= conflictsAfter) {
    return false
  }
  const { kind, id, onBehalfOf } = operation.requestedBy
  const isSameRequester = kind === requestedBy.kind && id === requestedBy.id && onBehalfOf === requestedBy.onBehalfOf
  return !isSameRequester && changeSameValue(operation, command)
}

/** Splits the room's facts at an operation's request. `isAnotherLife` is true if the room has been created again since. */
const splitAtRequest = (state: RoomState, operation: Operation) => {
  const { operations, facts, life } = state
  const laterFacts = new Set(facts.filter((fact) => !precedesRequest(fact, operation, operations)))
  const earlierFacts = facts.filter((fact) => !laterFacts.has(fact))
  const lifeAtRequest = laterFacts.size === 0 ? life : foldFacts(earlierFacts, state).life
  return { laterFacts, lifeAtRequest, isAnotherLife: lifeAtRequest !== undefined && lifeAtRequest.life !== life?.life }
}

/** Until a destroy is resolved, the room at the vendor may be the host's next broadcast, whose callbacks are still on their way. */
const mayHaveEndedLife = (state: RoomState, operation: Operation): boolean =>
  operation.kind === 'destroy-room' && isOperationOpen(operation) && !splitAtRequest(state, operation).isAnotherLife

/** True if sending a throttled operation again could undo a later decision, or could reach another life of the room. */
const isRetryOutdated = (state: RoomState, operationId: string, wasRefused: OperationCommand['wasRefused']): boolean => {
  const { operations } = state
  const index = operations.findIndex((operation) => operation.operationId === operationId)
  const throttled = operations[index]
  if (!throttled || operations.slice(index + 1).some((later) => !wasRefused?.(later) && supersedes(later, throttled))) {
    return true
  }
  const { laterFacts, lifeAtRequest, isAnotherLife } = splitAtRequest(state, throttled)
  return isAnotherLife || [...laterFacts].some((fact) => changesRequestedValue(fact, throttled, lifeAtRequest))
}

/** A later request for the same value counts even if it was throttled too, because it states the newer intent. */
const supersedes = (later: Operation, throttled: Operation): boolean => {
  // A create that is confirmed despite an error code only found that the room already existed.
  if (later.kind === 'create-room' && later.status === 'confirmed' && later.vendor?.errorCode) {
    return false
  }
  if (throttled.kind !== 'destroy-room') {
    return changeSameValue(throttled, later)
  }
  return later.kind === 'change-owner' || (changesWholeRoom(later) && later.status !== 'rejected')
}

const changesRequestedValue = (fact: RecordedFact, request: RequestedChange, lifeAtRequest: Life | undefined): boolean => {
  switch (fact.type) {
    case 'RoomCreated':
    case 'RoomDestroyed':
      return true
    case 'OwnerChanged':
      // Even a transfer to the same owner counts, because it can be the only sign of a change whose callback was lost.
      return request.kind !== 'update-room'
    case 'RoomUpdated': {
      // The vendor also reports fields whose values did not change.
      const { info } = fact.data
      const fields = getSharedFields(request.kind === 'create-room' ? info : request.parameters, info)
      return fields.some((field) => !isSameValue(info[field], lifeAtRequest?.info[field]))
    }
    default:
      return false
  }
}
