import { classifyErrorCode } from '#live-engine'
import type { Operation, OperationCommand } from '#room'
import type { EventStore } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
import type { Refusal } from '../common/refusal.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { claimIdempotencyKey, deriveRetryOperationId, erasedRequestHash, listKeyAttempts, type KeyAttempt } from './idempotency.js'
import { mayOperationBeRemoved } from './removed-operation.js'

interface AttemptDeps {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly now: () => string
}

/** The command must be sent, as this operation. */
export interface NextAttempt {
  readonly send: Pick<OperationCommand, 'operationId' | 'retryOf' | 'wasRefused'>
}

/** How long after its first attempt a throttled command may be sent again. */
const retryWindowMs = 3_600_000

const wasRejectedByVendor = ({ status, cause }: Operation): boolean => status === 'rejected' && cause === null

/** True if the vendor's rate limit kept the operation from having any effect. */
export const wasThrottled = (operation: Operation): boolean =>
  wasRejectedByVendor(operation) && classifyErrorCode(operation.vendor?.errorCode ?? 0) === 'throttled'

const wasRefused = (operation: Operation): boolean => wasRejectedByVendor(operation) && !wasThrottled(operation)

/**
 * Decides what a request with an idempotency key does: return the key's stored operation, or send the command.
 * @param command has the operation ID of the key's first attempt
 * @throws StoreUnavailableError
 */
export const planAttempt = async (deps: AttemptDeps, command: OperationCommand): Promise<Operation | NextAttempt | Refusal> => {
  const { store, ledger, now } = deps
  const attempts = await listKeyAttempts(store, command.operationId)
  const last = attempts.at(-1)
  if (!last) {
    return { send: { operationId: command.operationId } }
  }
  const findOperation = ({ operationId, claim }: KeyAttempt): Promise<Operation | undefined> =>
    ledger.findOperation(String(claim.data['roomId'] ?? command.roomId), operationId)
  const recorded = await findOperation(last)
  if (!(await claimIdempotencyKey(store, now, command, recorded))) {
    return { refused: 'idempotency-key-reused' }
  }
  if (recorded) {
    return wasThrottled(recorded) ? planRetry(deps, attempts, last) : recorded
  }
  if (await mayOperationBeRemoved(store, last.claim)) {
    return { refused: 'operation-removed' }
  }
  // The last attempt ended before it recorded its request, so this request continues it.
  const throttled = attempts.at(-2)
  return throttled ? planRetry(deps, attempts, throttled) : { send: { operationId: command.operationId } }
}

/** `decideRequest` checks the room's own events when it records the retry. */
const planRetry = async (
  { store, now }: AttemptDeps,
  attempts: readonly KeyAttempt[],
  { operationId }: KeyAttempt,
): Promise<NextAttempt | Refusal> => {
  const { claim: firstClaim } = attempts[0]!
  const isTooOld = Date.parse(now()) - Date.parse(String(firstClaim.metadata['recordedAt'])) >= retryWindowMs
  // The request of an erased attempt cannot be compared, and would name the account again.
  const isErased = attempts.some(({ claim }) => claim.data['sha256'] === erasedRequestHash)
  // A restore may have lost an attempt that took effect.
  const restore = await readLastRestoreMark(store)
  if (isTooOld || isErased || (restore && restore.position > firstClaim.position)) {
    return { refused: 'retry-outdated' }
  }
  return { send: { operationId: deriveRetryOperationId(operationId), retryOf: operationId, wasRefused } }
}
