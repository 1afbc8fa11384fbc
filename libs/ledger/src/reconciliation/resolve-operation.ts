import {
  addMilliseconds,
  clearsCategory,
  getEarliestReadTime,
  isReadOvertaken,
  toVendorTime,
  notAppliedRejectionCause,
  decideObservation,
  decideOutcome,
  matchesRequestedState,
  isDestroyProvenBy,
  isOperationContradicted,
  isOperationOpen,
  type UncommittedRoomEvent,
  type Observation,
  type Operation,
  type RoomState,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../common/envelope.js'
import { fetchRoomObservation, type BackgroundReconciliationDeps } from './reconcile-room.js'

export interface ResolveOperationDeps extends BackgroundReconciliationDeps {
  /** How long the vendor might still execute a call after the call ended without a clear outcome, in milliseconds. */
  readonly lateExecutionMs: number
}

/**
 * Resolves an operation that no callback has confirmed, by reading the room from the vendor.
 *
 * The operation is confirmed if the room matches the request, or if the vendor accepted the request and the room does not contradict it.
 * Otherwise, it is rejected. A request that the vendor accepted is rejected only if two separate reconciliation checks contradict it.
 * @param wasContradictedBefore is true if this function returned `contradicted` at least `secondCheckMs` ago
 * @returns `ended`, `contradicted` if a second check must confirm the contradiction, or `open` if the check must be repeated
 */
export const resolveOperation = (deps: ResolveOperationDeps, { roomId, operationId, kind }: Operation, wasContradictedBefore: boolean) =>
  deps.roomMutex.runExclusive(roomId, async (): Promise<'ended' | 'contradicted' | 'open'> => {
    const { ledger, lateExecutionMs, mayRecordAsGone } = deps
    const findOpenOperation = ({ operations }: RoomState): Operation | undefined =>
      operations.find((operation) => operation.operationId === operationId && isOperationOpen(operation))
    // A callback may have confirmed the operation while this task was waiting for the mutex.
    const room = await ledger.loadCurrent(roomId)
    const request = findOpenOperation(room)
    if (!request) {
      return 'ended'
    }
    const response = await fetchRoomObservation(deps, roomId, room, operationId)
    if ('failure' in response) {
      return 'open'
    }
    const observation = response.exists && clearsCategory(request) ? { ...response, info: { category: [], ...response.info } } : response
    const isTrusted = observation.exists || kind === 'destroy-room' || (await mayRecordAsGone())
    const { result, state } = await ledger.record(roomId, (current) => {
      const operation = findOpenOperation(current)
      const events = operation ? decideResolution(current, operation, observation, lateExecutionMs, wasContradictedBefore) : []
      if (events === 'contradicted') {
        return { events: [], result: { isContradicted: true } }
      }
      // If the missing room may not be marked as destroyed yet, store only the rejection of the operation.
      const eventsToRecord = isTrusted ? events : events.filter(({ event }) => event.type === 'RequestRejected')
      return { events: eventsToRecord, result: { isContradicted: false } }
    })
    if (!findOpenOperation(state)) {
      return 'ended'
    }
    return result.isContradicted ? 'contradicted' : 'open'
  })

/**
 * Decides whether the room state from the vendor confirms or rejects an open operation. Returns no events if the room must be checked
 * again. Returns `contradicted` the first time the room state contradicts an accepted operation, because rejecting it takes a second check.
 */
const decideResolution = (
  state: RoomState,
  operation: Operation,
  observation: Observation,
  lateExecutionMs: number,
  wasContradictedBefore: boolean,
): readonly UncommittedRoomEvent[] | 'contradicted' => {
  const { operationId, status, answeredAt, requestedAt } = operation
  /** Rejects the operation. Any other observed changes are stored without being attributed to the operation. */
  const reject = (vendor: VendorAnswer, cause: string): readonly UncommittedRoomEvent[] => {
    const { operationId: _, ...unattributed } = observation
    const rejected = { type: 'RequestRejected', data: { operationId, vendor, cause } } as const
    const stateWithoutOperation = { ...state, operations: state.operations.filter((other) => other.operationId !== operationId) }
    return [
      ...decideOutcome(state, deriveId('RequestRejected', operationId), rejected),
      ...decideObservation(stateWithoutOperation, unattributed),
    ]
  }
  if (status !== 'accepted') {
    // A missing room shows that a destroy took effect only if the room is known to have existed.
    const wasAbsent = !state.life || (state.life.status === 'destroyed' && state.heardAt <= requestedAt)
    if (matchesRequestedState(operation, observation) && !(operation.kind === 'destroy-room' && wasAbsent)) {
      return decideObservation(state, observation)
    }
    const mayStillExecute =
      getEarliestReadTime(observation) < addMilliseconds(toVendorTime(operation, answeredAt ?? requestedAt), lateExecutionMs)
    return mayStillExecute ? [] : reject({}, 'not-as-requested')
  }
  if (isDestroyProvenBy(state, operation, observation)) {
    const { operationId: _, ...unattributed } = observation
    return decideObservation(state, unattributed)
  }
  if (!isOperationContradicted(operation, observation, state.operations)) {
    return decideObservation(state, observation)
  }
  // Events that were recorded during the vendor call may be newer than its response.
  if (isReadOvertaken(observation, state)) {
    return []
  }
  if (!wasContradictedBefore) {
    return 'contradicted'
  }
  const { statistics: _, ...vendor } = operation.vendor ?? {}
  return reject(vendor, notAppliedRejectionCause)
}
