import { v7 as uuidV7 } from 'uuid'
import { ConcurrencyLimiter, type KeyedMutex } from '#async'
import type { CallPermit, WriteCommand } from '#live-engine'
import { type OperationCommand, decideRequest, isOperationOpen, type Operation, type OperationKind } from '#room'
import { type EventStore, StoreUnavailable } from '#store'
import { deriveId } from '../envelope.js'
import { isRefusal, type Refusal } from '../refusal.js'
import { claimIdempotencyKey, findClaim, deriveOperationId } from './idempotency.js'
import { callVendorAndRecordOutcome, type VendorCallDeps, type VendorCall } from './call-vendor.js'

/** Commands on one room that may wait for each other; a vendor that hangs would keep more of them waiting for minutes. */
const maxWaiting = 100
const retryAfterMs = 1000

/** The vendor limits each API separately. A slot is reserved before the request is recorded, so that an overload records nothing. */
const rateLimitedApis: Readonly<Record<OperationKind, WriteCommand>> = {
  'create-room': 'createRoom',
  'update-room': 'updateRoomInfo',
  'change-owner': 'changeRoomOwner',
  'destroy-room': 'destroyRoom',
}

/** Wraps the room mutex so that a command is rejected when `maxPerRoom` commands already hold or wait for the lock of its room. */
export const createCommandQueue = (roomMutex: KeyedMutex, maxPerRoom = maxWaiting) => {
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

export interface OperationRequest extends Omit<OperationCommand, 'operationId' | 'requestId'> {
  readonly callVendor: VendorCall
  readonly idempotencyKey?: string
  /** Milliseconds that the answer may be held back until the operation has ended. */
  readonly waitMs: number
}

interface OperationRunnerParts extends VendorCallDeps {
  readonly store: EventStore
  readonly requireReason: boolean
  /** Once aborted, no answer is held back any longer: the service stops, and takes no callback that could end an operation. */
  readonly shutdownSignal: AbortSignal
  /** Called if the store fails after the vendor call. The operation stays open until a callback or a reconciliation check resolves it. */
  readonly onOutcomeNotRecorded: (operation: Operation, error: StoreUnavailable) => void
}

/**
 * A command's way: find a place for the call, claim the key, write the request down, call the vendor, write the outcome down,
 * perhaps wait for the fact.
 */
export const createOperationRunner = (parts: OperationRunnerParts) => {
  const { ledger, store, now, live, requireReason, shutdownSignal: stopping } = parts
  // One call per room at a time: the vendor promises no order, so the second is sent when the first was answered.
  const enqueue = createCommandQueue(parts.roomMutex)

  const carryOut = async (
    command: OperationCommand,
    { idempotencyKey, callVendor }: OperationRequest,
    permit: CallPermit,
  ): Promise<Operation | Refusal> => {
    if (idempotencyKey !== undefined && !(await claimIdempotencyKey(store, now, command))) {
      return { refused: 'idempotency-key-reused' }
    }
    const {
      result: decision,
      appended,
      state,
    } = await ledger.record(command.roomId, (current) => {
      const result = decideRequest(current, command)
      return { events: result.ok ? result.events : [], result }
    })
    if (!decision.ok) {
      return { refused: 'precondition-failed', revision: decision.revision }
    }
    const operation = state.operations.find(({ operationId }) => operationId === command.operationId)!
    if (appended.length > 0) {
      await callVendorAndRecordOutcome(parts, operation, callVendor, permit).catch((error: unknown) => {
        if (!(error instanceof StoreUnavailable)) {
          throw error
        }
        // The vendor may have carried out the command, so return the open operation instead of an error that invites a retry.
        parts.onOutcomeNotRecorded(operation, error)
      })
    }
    return operation
  }

  const begin = async (request: OperationRequest): Promise<Operation | Refusal> => {
    const command = toCommand(request)
    const claim = request.idempotencyKey === undefined ? undefined : await findClaim(store, command.operationId)
    // A repetition makes no call: it is answered whether the vendor can be reached or not.
    const recorded = claim && (await ledger.findOperation(claim.roomId ?? command.roomId, command.operationId))
    if (recorded) {
      return (await claimIdempotencyKey(store, now, command, recorded)) ? recorded : { refused: 'idempotency-key-reused' }
    }
    const admission = await live.admit(rateLimitedApis[request.kind])
    if (!admission.permit) {
      return { refused: 'by-vendor', failure: { outcome: 'held', cause: admission.refused, retryAfterMs: admission.retryAfterMs } }
    }
    return carryOut(command, request, admission.permit).finally(admission.permit.release)
  }

  const waitForEnd = async (written: Operation, deadline: number): Promise<Operation> => {
    for (let known = written; ;) {
      // Asked for before reading, so that no change in between is missed; the timeout catches writes of other instances.
      const change = ledger.waitForChange(known.roomId, Math.max(0, Math.min(250, deadline - performance.now())))
      known = (await ledger.findOperation(known.roomId, known.operationId).catch(ignoreUnavailable)) ?? known
      if (!isOperationOpen(known) || performance.now() >= deadline || stopping.aborted) {
        return known
      }
      await change
    }
  }

  const run = async (request: OperationRequest): Promise<Operation | Refusal> => {
    if (requireReason && !request.reason?.trim()) {
      return { refused: 'reason-required' }
    }
    const deadline = performance.now() + request.waitMs
    const written = await enqueue(request.roomId, () => begin(request))
    return isRefusal(written) ? written : waitForEnd(written, deadline)
  }

  return { run }
}
export type OperationRunner = ReturnType<typeof createOperationRunner>

const ignoreUnavailable = (error: unknown): undefined => {
  if (!(error instanceof StoreUnavailable)) {
    throw error
  }
}

const toCommand = ({ kind, roomId, parameters, reason, requestedBy, ifMatch, idempotencyKey }: OperationRequest): OperationCommand => {
  const operationId = idempotencyKey === undefined ? uuidV7() : deriveOperationId(requestedBy, idempotencyKey)
  return { operationId, kind, roomId, parameters, reason, requestedBy, requestId: deriveId('request', operationId), ifMatch }
}
