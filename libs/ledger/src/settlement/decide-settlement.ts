import {
  acceptedButNotDone,
  decideObservation,
  decideOutcome,
  isAsRequested,
  isContradicted,
  type NewEvent,
  type Observation,
  type Operation,
  type RoomState,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../envelope.js'

export interface SettlementRules {
  /** How long after a call without a clear answer the vendor may still carry it out, in milliseconds. */
  readonly graceMs: number
  /** An earlier look, long enough ago, showed already that the accepted command was not carried out. */
  readonly contradictedBefore: boolean
}

export interface SettlementDecision {
  readonly events: readonly NewEvent[]
  /** The vendor had said OK, and its room is otherwise: one look more, later, must show the same. */
  readonly contradicted: boolean
}

const later: SettlementDecision = { events: [], contradicted: false }

/** Decides on an open operation by a look at the vendor: done, not done, or to be looked at again. */
export const decideSettlement = (
  state: RoomState,
  operation: Operation,
  observation: Observation,
  { graceMs, contradictedBefore }: SettlementRules,
): SettlementDecision => {
  const { observedAt } = observation
  const { status } = operation
  if (status === 'accepted' ? !isContradicted(operation, observation, state.operations) : isAsRequested(operation, observation))
    return { events: decideObservation(state, observation), contradicted: false }
  if (status !== 'accepted') {
    if (Date.parse(observedAt) < Date.parse(operation.answeredAt ?? operation.requestedAt) + graceMs) return later
    return { events: rejection(state, operation, observation, {}, 'not-as-requested'), contradicted: false }
  }
  // Events recorded while the vendor was being asked may be newer than its answer.
  if (state.heardAt >= observedAt) return later
  if (!contradictedBefore) return { events: [], contradicted: true }
  const { statistics: _, ...vendor } = operation.vendor ?? {}
  return { events: rejection(state, operation, observation, vendor, acceptedButNotDone), contradicted: false }
}

/** The end of the operation, and the other findings of the look, which it has not caused. */
const rejection = (
  state: RoomState,
  { operationId }: Operation,
  observation: Observation,
  vendor: VendorAnswer,
  cause: string,
): readonly NewEvent[] => {
  const { operationId: _, ...found } = observation
  const rejected = { type: 'RequestRejected', data: { operationId, vendor, cause } } as const
  const others = { ...state, operations: state.operations.filter((operation) => operation.operationId !== operationId) }
  return [...decideOutcome(state, deriveId('RequestRejected', operationId), rejected), ...decideObservation(others, found)]
}
