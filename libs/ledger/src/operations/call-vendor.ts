import { isRoomAlreadyOwned, type CallPermit, type VendorCallResult } from '#live-engine'
import {
  decideObservation,
  decideOutcome,
  isAsRequested,
  needsReconciliation,
  type Operation,
  type Outcome,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../envelope.js'
import { observeRoom, type RoomCheckDeps } from '../reconciliation/reconcile-room.js'

/** Makes the REST call for a command. The permit is its reserved slot in the vendor's rate limit. */
export type VendorCall = (permit: CallPermit) => Promise<VendorCallResult>

export interface VendorCallDeps extends RoomCheckDeps {
  /** The ledger and the vendor seem to differ on a room: the settlement asks about it. */
  readonly scheduleReconcile: (roomId: string) => void
}

/**
 * Calls the vendor once and records the outcome. Never throws because of the vendor: an unclear outcome is recorded as unresolved
 * and left to the settlement.
 */
export const callVendorAndRecordOutcome = async (
  parts: VendorCallDeps,
  operation: Operation,
  callVendor: VendorCall,
  permit: CallPermit,
): Promise<void> => {
  const { ledger, scheduleReconcile: askAbout } = parts
  const { kind, roomId, operationId } = operation
  const result = await callVendor(permit)
  const { vendor } = result
  const existing =
    kind === 'create-room' && vendor && isRoomAlreadyOwned(vendor) ? await lookAtExisting(parts, operation, vendor) : undefined
  const { outcome = toOutcome(operationId, result), observation } = existing ?? {}
  const { state } = await ledger.record(roomId, (current) => decideOutcome(current, deriveId(outcome.type, operationId), outcome))
  if (observation) {
    await ledger.record(roomId, (current) => decideObservation(current, observation))
  }
  if (needsReconciliation(state)) {
    askAbout(roomId)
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
 * The id is in use and we own it. It is a success only if the room there is the one asked for; as long as that cannot be seen, it is
 * open.
 * @returns undefined where the vendor's answer stands
 */
const lookAtExisting = async (parts: VendorCallDeps, operation: Operation, vendor: VendorAnswer) => {
  const { roomId, operationId } = operation
  const observation = await observeRoom(parts, roomId, operationId)
  if ('failure' in observation) {
    const outcome: Outcome = { type: 'RequestUnresolved', data: { operationId, cause: `vendor-${vendor.errorCode}`, vendor } }
    return ['unknown', 'held', 'throttled'].includes(observation.failure.outcome) ? { outcome } : undefined
  }
  const outcome: Outcome = { type: 'RequestAccepted', data: { operationId, vendor } }
  return isAsRequested(operation, observation) ? { outcome, observation } : undefined
}
