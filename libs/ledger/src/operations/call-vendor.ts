import { isRoomIdTakenByCaller, type CallPermit, type VendorCallResult } from '#live-engine'
import {
  decideObservation,
  decideOutcome,
  findOutsideActors,
  matchesRequestedState,
  needsReconciliation,
  type Operation,
  type Outcome,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../common/envelope.js'
import { fetchRoomObservation, type RoomReconciliationDeps } from '../reconciliation/reconcile-room.js'

/** Makes the vendor REST call for a command. `permit` is the rate limit slot that was reserved for the call. */
export type VendorCall = (permit: CallPermit) => Promise<VendorCallResult>

export interface VendorCallDeps extends RoomReconciliationDeps {
  /** Requests a reconciliation check. Called when the ledger and the vendor appear to disagree about a room. */
  readonly scheduleReconcile: (roomId: string) => void
  /** Called if the vendor's rejection shows that a callback that seemed to be the command's is an outside action. */
  readonly onOutsideAction?: ((actorId: string) => void) | undefined
}

/**
 * Calls the vendor once and stores the outcome. It does not throw if the vendor call fails. An unclear outcome is stored as unresolved,
 * and the operation reconciler resolves it later.
 */
export const callVendorAndRecordOutcome = async (
  deps: VendorCallDeps,
  operation: Operation,
  callVendor: VendorCall,
  permit: CallPermit,
): Promise<void> => {
  const { ledger, scheduleReconcile } = deps
  const { kind, roomId, operationId } = operation
  const result = await callVendor(permit)
  const { vendor } = result
  const existing =
    kind === 'create-room' && vendor && isRoomIdTakenByCaller(vendor) ? await checkExistingRoom(deps, operation, vendor) : undefined
  const { outcome = toOutcome(operationId, result), observation } = existing ?? {}
  const { state } = await ledger.record(roomId, (current) => decideOutcome(current, deriveId(outcome.type, operationId), outcome), {
    references: { operationId },
  })
  if (outcome.type === 'RequestRejected') {
    findOutsideActors(state, ({ metadata }) => metadata.operationId === operationId).forEach((actorId) => deps.onOutsideAction?.(actorId))
  }
  if (observation) {
    await ledger.record(roomId, (current) => decideObservation(current, observation))
  }
  if (needsReconciliation(state)) {
    scheduleReconcile(roomId)
  }
}

const toOutcome = (operationId: string, result: VendorCallResult): Outcome => {
  if (result.outcome === 'held' || result.outcome === 'unknown') {
    return { type: 'RequestUnresolved', data: { operationId, cause: result.cause, ...(result.vendor && { vendor: result.vendor }) } }
  }
  const data = { operationId, vendor: result.vendor }
  if (result.outcome !== 'ok') {
    return { type: 'RequestRejected', data }
  }
  return { type: 'RequestAccepted', data: { ...data, ...(result.statistics && { statistics: result.statistics }) } }
}

/**
 * Handles a request to create a room that already exists in this application. It succeeds only if the room matches the request.
 * If the room cannot be read right now, the operation stays open.
 * @returns undefined if the vendor's original response should be recorded
 */
const checkExistingRoom = async (deps: VendorCallDeps, operation: Operation, vendor: VendorAnswer) => {
  const { roomId, operationId } = operation
  const observation = await fetchRoomObservation(deps, roomId, await deps.ledger.loadCurrent(roomId), operationId)
  if ('failure' in observation) {
    const outcome: Outcome = { type: 'RequestUnresolved', data: { operationId, cause: `vendor-${vendor.errorCode}`, vendor } }
    return ['unknown', 'held', 'throttled'].includes(observation.failure.outcome) ? { outcome } : undefined
  }
  const outcome: Outcome = { type: 'RequestAccepted', data: { operationId, vendor } }
  return matchesRequestedState({ ...operation, vendor }, observation) ? { outcome, observation } : undefined
}
