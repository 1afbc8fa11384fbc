import { v7 as uuidV7 } from 'uuid'
import { ConcurrencyLimiter, type KeyedMutex } from '#async'
import type { CallPermit, WriteCommand } from '#live-engine'
import { type OperationCommand, decideRequest, isOperationOpen, type Operation, type OperationKind } from '#room'
import { type EventStore, StoreUnavailableError } from '#store'
import { deriveId } from '../common/envelope.js'
import type { RoomVersion } from '../rooms/room-generations.js'
import { selectCurrentRevisions } from './if-match.js'
import { isRefusal, type Refusal } from '../common/refusal.js'
import { claimIdempotencyKey, findIdempotencyKeyClaim, deriveOperationId } from './idempotency.js'
import { callVendorAndRecordOutcome, type VendorCallDeps, type VendorCall } from './call-vendor.js'
import { mayOperationBeRemoved } from './removed-operation.js'

/** Limits each room's command queue, so that commands do not wait for minutes when the vendor API hangs. */
const maxCommandsPerRoom = 100
const retryAfterMs = 1000

/**
 * The vendor API that each operation calls. Each API has its own rate limit. The limit is checked before the operation is stored, so a
 * throttled request is never recorded.
 */
const rateLimitedApis: Readonly<Record<OperationKind, WriteCommand>> = {
  'create-room': 'createRoom',
  'update-room': 'updateRoomInfo',
  'change-owner': 'changeRoomOwner',
  'destroy-room': 'destroyRoom',
}

/** Wraps the room mutex with a queue limit. A command is rejected if its room already has `maxPerRoom` commands running or waiting. */
export const createCommandQueue = (roomMutex: KeyedMutex, maxPerRoom = maxCommandsPerRoom) => {
  const limiter = new ConcurrencyLimiter({ maxPerKey: maxPerRoom })
  return async <Result>(roomId: string, task: () => Promise<Result>): Promise<Result | Refusal> => {
    const slot = limiter.tryAcquire({ key: roomId })
    if (!slot.acquired) {
      return { refused: 'by-vendor', failure: { outcome: 'held', cause: 'busy', retryAfterMs } }
    }
    try {
      return await roomMutex.runExclusive(roomId, task)
    } finally {
      slot.release()
    }
  }
}

export interface OperationRequest extends Omit<OperationCommand, 'operationId' | 'requestId' | 'ifMatch'> {
  /** The room must have one of these versions. `*` matches any known room. */
  readonly ifMatch?: readonly (RoomVersion | '*')[] | undefined
  readonly callVendor: VendorCall
  readonly idempotencyKey?: string
  /** How long to wait for the operation to complete before responding, in milliseconds. */
  readonly waitMs: number
}

interface OperationRunnerDeps extends VendorCallDeps {
  readonly store: EventStore
  readonly requireReason: boolean
  /**
   * Aborting this signal ends all waits for operations to complete. During shutdown, the service no longer accepts the callbacks that would
   * complete them.
   */
  readonly shutdownSignal: AbortSignal
  /** Called if the store fails after the vendor call. The operation stays open until a callback or a reconciliation check resolves it. */
  readonly onOutcomeNotRecorded: (operation: Operation, error: StoreUnavailableError) => void
}

/**
 * Runs a command in these steps:
 * 1. Reserve a slot in the vendor's rate limit.
 * 2. Claim the idempotency key.
 * 3. Record the request.
 * 4. Call the vendor and record the outcome.
 * 5. Optionally, wait for the room event that confirms the operation.
 */
export const createOperationRunner = (deps: OperationRunnerDeps) => {
  const { ledger, store, now, live, requireReason, shutdownSignal } = deps
  // The vendor does not guarantee ordering, so send only one request per room at a time.
  const enqueue = createCommandQueue(deps.roomMutex)

  const recordAndCall = async (
    command: OperationCommand,
    { idempotencyKey, ifMatch, callVendor }: OperationRequest,
    permit: CallPermit,
  ): Promise<Operation | Refusal> => {
    if (idempotencyKey !== undefined && !(await claimIdempotencyKey(store, now, command))) {
      return { refused: 'idempotency-key-reused' }
    }
    const revisions = ifMatch && (await selectCurrentRevisions(deps, command.roomId, ifMatch))
    const {
      result: decision,
      appended,
      state,
    } = await ledger.record(command.roomId, (current) => {
      const result = decideRequest(current, { ...command, ifMatch: revisions })
      return { events: result.ok ? result.events : [], result }
    })
    if (!decision.ok) {
      return { refused: 'precondition-failed', revision: decision.revision }
    }
    const operation = state.operations.find(({ operationId }) => operationId === command.operationId)!
    if (appended.length > 0) {
      await callVendorAndRecordOutcome(deps, operation, callVendor, permit).catch((error: unknown) => {
        if (!(error instanceof StoreUnavailableError)) {
          throw error
        }
        // The vendor may have carried out the command, so return the open operation instead of an error that invites a retry.
        deps.onOutcomeNotRecorded(operation, error)
      })
    }
    return operation
  }

  const start = async (request: OperationRequest): Promise<Operation | Refusal> => {
    const command = toCommand(request)
    const claim = request.idempotencyKey === undefined ? undefined : await findIdempotencyKeyClaim(store, command.operationId)
    // A retry returns the stored operation without calling the vendor, so it works even if the vendor is unreachable.
    const recorded = claim && (await ledger.findOperation(String(claim.data['roomId'] ?? command.roomId), command.operationId))
    if (recorded) {
      return (await claimIdempotencyKey(store, now, command, recorded)) ? recorded : { refused: 'idempotency-key-reused' }
    }
    if (claim && (await mayOperationBeRemoved(store, claim))) {
      return { refused: (await claimIdempotencyKey(store, now, command)) ? 'operation-removed' : 'idempotency-key-reused' }
    }
    const reservation = await live.admit(rateLimitedApis[request.kind])
    if (!reservation.permit) {
      return { refused: 'by-vendor', failure: { outcome: 'held', cause: reservation.refused, retryAfterMs: reservation.retryAfterMs } }
    }
    return recordAndCall(command, request, reservation.permit).finally(reservation.permit.release)
  }

  const waitForCompletion = async (started: Operation, deadline: number): Promise<Operation> => {
    for (let operation = started; ;) {
      // Subscribe before reading, so that no change is missed. Changes made by other instances trigger no notification, so also poll after
      // a timeout.
      const change = ledger.waitForChange(operation.roomId, Math.max(0, Math.min(250, deadline - performance.now())))
      operation = (await ledger.findOperation(operation.roomId, operation.operationId).catch(ignoreUnavailable)) ?? operation
      if (!isOperationOpen(operation) || performance.now() >= deadline || shutdownSignal.aborted) {
        return operation
      }
      await change
    }
  }

  const run = async (request: OperationRequest): Promise<Operation | Refusal> => {
    if (requireReason && !request.reason?.trim()) {
      return { refused: 'reason-required' }
    }
    const deadline = performance.now() + request.waitMs
    const started = await enqueue(request.roomId, () => start(request))
    return isRefusal(started) ? started : waitForCompletion(started, deadline)
  }

  return { run }
}
export type OperationRunner = ReturnType<typeof createOperationRunner>

const ignoreUnavailable = (error: unknown): undefined => {
  if (!(error instanceof StoreUnavailableError)) {
    throw error
  }
}

const toCommand = ({ kind, roomId, parameters, reason, requestedBy, idempotencyKey }: OperationRequest): OperationCommand => {
  const operationId = idempotencyKey === undefined ? uuidV7() : deriveOperationId(requestedBy, idempotencyKey)
  return { operationId, kind, roomId, parameters, reason, requestedBy, requestId: deriveId('request', operationId) }
}
