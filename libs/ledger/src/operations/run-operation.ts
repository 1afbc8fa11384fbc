import { v7 as uuidV7 } from 'uuid'
import { ConcurrencyLimiter, type KeyedMutex } from '#async'
import type { CallPermit, WriteCommand } from '#live-engine'
import { type OperationCommand, decideRequest, isOperationOpen, type Operation, type OperationKind } from '#room'
import { type EventStore, StoreUnavailableError } from '#store'
import { deriveId } from '../common/envelope.js'
import { prepareIfMatch, type RoomTag } from './if-match.js'
import { isRefusal, type Refusal } from '../common/refusal.js'
import { claimIdempotencyKey, claimRetry, deriveOperationId } from './idempotency.js'
import { callVendorAndRecordOutcome, type VendorCallDeps, type VendorCall } from './call-vendor.js'
import { planAttempt, type NextAttempt } from './plan-attempt.js'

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

export interface OperationRequest extends Pick<OperationCommand, 'kind' | 'roomId' | 'parameters' | 'reason' | 'requestedBy' | 'life'> {
  /** The room must have one of these versions. `*` matches any known room. */
  readonly ifMatch?: readonly (RoomTag | '*')[] | undefined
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
  /** Resolves to false if the callbacks in the inbox are not recorded soon. */
  readonly waitForInbox: () => Promise<boolean>
  /** Makes the room index read the new events now, because the operation reconciler finds open operations there. */
  readonly wakeRoomIndex?: () => void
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
  const runningCommands = new Set<Promise<unknown>>()

  const recordAndCall = async (
    command: OperationCommand,
    { idempotencyKey, ifMatch, callVendor }: OperationRequest,
    permit: CallPermit,
  ): Promise<Operation | Refusal> => {
    if (command.retryOf !== undefined) {
      await claimRetry(store, now, command.operationId)
    } else if (idempotencyKey !== undefined && !(await claimIdempotencyKey(store, now, command))) {
      return { refused: 'idempotency-key-reused' }
    }
    const getPreconditions = ifMatch && (await prepareIfMatch(deps, command.roomId, ifMatch))
    const revisions = ifMatch?.flatMap((tag) => (tag === '*' ? [] : tag.revision))
    const {
      result: decision,
      appended,
      state,
    } = await ledger.record(
      command.roomId,
      (current) => {
        const result = decideRequest(current, { ...command, ...getPreconditions?.(current) })
        return { events: result.ok ? result.events : [], result }
      },
      { references: { retryOf: command.retryOf, revisions } },
    )
    if (!decision.ok) {
      return { refused: decision.refusal, revision: decision.revision }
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
      deps.wakeRoomIndex?.()
    }
    return operation
  }

  const start = async (request: OperationRequest): Promise<Operation | Refusal> => {
    const { requestedBy, idempotencyKey } = request
    const plan =
      idempotencyKey === undefined
        ? { send: { operationId: uuidV7() } }
        : await planAttempt(deps, toCommand(request, { operationId: deriveOperationId(requestedBy, idempotencyKey) }))
    // A stored operation is returned without calling the vendor, so a repeated request works even if the vendor is unreachable.
    if (!('send' in plan)) {
      return plan
    }
    // A callback in the inbox may show that a precondition no longer holds.
    if ((request.life !== undefined || request.ifMatch) && !(await deps.waitForInbox())) {
      return { refused: 'inbox-backlog' }
    }
    const reservation = await live.reserveCall(rateLimitedApis[request.kind])
    if (!reservation.permit) {
      return { refused: 'by-vendor', failure: { outcome: 'held', cause: reservation.refused, retryAfterMs: reservation.retryAfterMs } }
    }
    return recordAndCall(toCommand(request, plan.send), request, reservation.permit).finally(reservation.permit.release)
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
    const running = enqueue(request.roomId, () => start(request))
    runningCommands.add(running)
    const started = await running.finally(() => runningCommands.delete(running))
    return isRefusal(started) ? started : waitForCompletion(started, deadline)
  }

  /** Resolves when every running command has recorded its outcome. A command continues after its client has disconnected. */
  const waitUntilIdle = async (): Promise<void> => {
    while (runningCommands.size > 0) {
      await Promise.allSettled(runningCommands)
    }
  }

  return { run, waitUntilIdle }
}
export type OperationRunner = ReturnType<typeof createOperationRunner>

const ignoreUnavailable = (error: unknown): undefined => {
  if (!(error instanceof StoreUnavailableError)) {
    throw error
  }
}

const toCommand = (
  { kind, roomId, parameters, reason, requestedBy, life }: OperationRequest,
  attempt: NextAttempt['send'],
): OperationCommand => ({
  ...attempt,
  kind,
  roomId,
  parameters,
  reason,
  requestedBy,
  life,
  requestId: deriveId('request', attempt.operationId),
})
