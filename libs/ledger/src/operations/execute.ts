import { hasRoomAlready, type LiveEngine, type Permit, type VendorCallResult, type WriteCommand } from '#live-engine'
import {
  decideObservation,
  decideOutcome,
  isAsRequested,
  isUnexplained,
  type Observation,
  type Operation,
  type Outcome,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../envelope.js'
import type { RoomLedger } from '../room-ledger.js'
import { observe } from '../settlement/observe.js'

/** The REST call that a command becomes: an API of the vendor's client, and what it takes. */
export type VendorCall = {
  readonly [Api in WriteCommand]: { readonly api: Api; readonly request: Parameters<LiveEngine[Api]>[0] }
}[WriteCommand]

/** The type above pairs each API with its own request. */
type Send = (request: VendorCall['request'], permit: Permit) => Promise<VendorCallResult>

export interface ExecuteParts {
  readonly live: LiveEngine
  readonly ledger: RoomLedger
  readonly now: () => string
  /** The ledger and the vendor seem to differ on a room: the settlement asks about it. */
  readonly askAbout: (roomId: string) => void
}

/**
 * Calls the vendor once and records the outcome. Never throws because of the vendor: an unclear outcome is recorded as unresolved
 * and left to the settlement.
 */
export const execute = async (
  { live, ledger, now, askAbout }: ExecuteParts,
  operation: Operation,
  call: VendorCall,
  permit: Permit,
): Promise<void> => {
  const result = await (live[call.api] as Send)(call.request, permit)
  const { outcome, observation } =
    operation.kind === 'create-room' && result.vendor && hasRoomAlready(result.vendor)
      ? await lookAtExisting(live, now, operation, result)
      : { outcome: toOutcome(operation, result) }
  const { roomId, operationId } = operation
  const { state } = await ledger.record(roomId, (current) => decideOutcome(current, deriveId(outcome.type, operationId), outcome))
  if (observation) await ledger.record(roomId, (current) => decideObservation(current, observation))
  if (isUnexplained(state)) askAbout(roomId)
}

const toOutcome = ({ operationId }: Operation, result: VendorCallResult): Outcome => {
  switch (result.outcome) {
    case 'ok':
      return {
        type: 'RequestAccepted',
        data: { operationId, vendor: result.vendor, ...(result.statistics && { statistics: result.statistics }) },
      }
    case 'held':
    case 'unknown':
      return unresolved(operationId, result.cause, result.vendor)
    default:
      return { type: 'RequestRejected', data: { operationId, vendor: result.vendor } }
  }
}

const unresolved = (operationId: string, cause: string, vendor: VendorAnswer | undefined): Outcome => ({
  type: 'RequestUnresolved',
  data: { operationId, cause, ...(vendor && { vendor }) },
})

/**
 * The id is in use and we own it. It is a success only if the room there is the one asked for; as long as that cannot be seen, it is
 * open.
 */
const lookAtExisting = async (
  live: LiveEngine,
  now: () => string,
  operation: Operation,
  result: VendorCallResult,
): Promise<{ readonly outcome: Outcome; readonly observation?: Observation }> => {
  const { observation, failure } = await observe(live, operation.roomId, now(), operation.operationId)
  const { operationId } = operation
  if (observation && result.vendor && isAsRequested(operation, observation))
    return { outcome: { type: 'RequestAccepted', data: { operationId, vendor: result.vendor } }, observation }
  if (failure && (failure.outcome === 'unknown' || failure.outcome === 'held' || failure.outcome === 'throttled'))
    return { outcome: unresolved(operationId, `vendor-${result.vendor?.errorCode}`, result.vendor) }
  return { outcome: toOutcome(operation, result) }
}
