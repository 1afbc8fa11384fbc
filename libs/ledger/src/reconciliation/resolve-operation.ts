import {
  acceptedButNotDone,
  decideObservation,
  decideOutcome,
  isAsRequested,
  isContradicted,
  isOperationOpen,
  type DecidedEvent,
  type Observation,
  type Operation,
  type RoomState,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../envelope.js'
import { observeRoom, type BackgroundCheckDeps } from './reconcile-room.js'

export interface ResolveOperationDeps extends BackgroundCheckDeps {
  /** How long after a call without a clear response the vendor may still carry it out, in milliseconds. */
  readonly graceMs: number
}

/**
 * Resolves an operation that no callback has confirmed, by reading the room from the vendor.
 *
 * The operation is confirmed if the room matches the request, or if the vendor accepted the request and the room does not contradict it.
 * Otherwise, it is rejected. If the vendor had accepted the request, that takes two contradicting checks.
 * @param wasContradictedBefore is true if a check returned `contradicted` at least `secondCheckMs` ago
 * @returns `ended`, `contradicted` if a second check must confirm the contradiction, or `open` if the check must be repeated
 */
export const resolveOperation = (deps: ResolveOperationDeps, { roomId, operationId, kind }: Operation, wasContradictedBefore: boolean) =>
  deps.roomMutex.runExclusive(roomId, async (): Promise<'ended' | 'contradicted' | 'open'> => {
    const { ledger, graceMs, mayRecordAsGone } = deps
    const findOpenOperation = ({ operations }: RoomState): Operation | undefined =>
      operations.find((operation) => operation.operationId === operationId && isOperationOpen(operation))
    // The confirming fact may have arrived while this task was waiting for the mutex.
    if (!findOpenOperation(await ledger.loadCurrent(roomId))) {
      return 'ended'
    }
    const observation = await observeRoom(deps, roomId, operationId)
    if ('failure' in observation) {
      return 'open'
    }
    const isTrusted = observation.exists || kind === 'destroy-room' || (await mayRecordAsGone())
    const { result, state } = await ledger.record(roomId, (current) => {
      const operation = findOpenOperation(current)
      const events = operation ? decideResolution(current, operation, observation, graceMs, wasContradictedBefore) : []
      if (events === 'contradicted') {
        return { events: [], result: { isContradicted: true } }
      }
      // While a missing room is in doubt, no fact is recorded, but the operation is still rejected.
      const eventsToRecord = isTrusted ? events : events.filter(({ event }) => event.type === 'RequestRejected')
      return { events: eventsToRecord, result: { isContradicted: false } }
    })
    if (!findOpenOperation(state)) {
      return 'ended'
    }
    return result.isContradicted ? 'contradicted' : 'open'
  })

/** Decides whether an observation confirms or rejects an open operation. No events means that it must be checked again. */
const decideResolution = (
  state: RoomState,
  operation: Operation,
  observation: Observation,
  graceMs: number,
  wasContradictedBefore: boolean,
): readonly DecidedEvent[] | 'contradicted' => {
  const { operationId, status, answeredAt, requestedAt } = operation
  /** Rejects the operation, and records any other observed changes without attributing them to it. */
  const reject = (vendor: VendorAnswer, cause: string): readonly DecidedEvent[] => {
    const { operationId: _, ...unattributed } = observation
    const rejected = { type: 'RequestRejected', data: { operationId, vendor, cause } } as const
    const stateWithoutOperation = { ...state, operations: state.operations.filter((other) => other.operationId !== operationId) }
    return [
      ...decideOutcome(state, deriveId('RequestRejected', operationId), rejected),
      ...decideObservation(stateWithoutOperation, unattributed),
    ]
  }
  if (status !== 'accepted') {
    if (isAsRequested(operation, observation)) {
      return decideObservation(state, observation)
    }
    return Date.parse(observation.observedAt) < Date.parse(answeredAt ?? requestedAt) + graceMs ? [] : reject({}, 'not-as-requested')
  }
  if (!isContradicted(operation, observation, state.operations)) {
    return decideObservation(state, observation)
  }
  // Events that were recorded during the vendor call may be newer than its response.
  if (state.heardAt >= observation.observedAt) {
    return []
  }
  if (!wasContradictedBefore) {
    return 'contradicted'
  }
  const { statistics: _, ...vendor } = operation.vendor ?? {}
  return reject(vendor, acceptedButNotDone)
}
