import type { Logger } from 'pino'
import type { RoomIndex } from '#index'
import type { EventStore } from '#store'
import { createMassDeletionGuard } from '../drift/mass-deletion-guard.js'
import { createDriftHold } from '../drift/drift-hold.js'
import { createDriftScan, type DriftCheckResult } from '../drift/drift-scan.js'
import type { RoomCheckDeps } from './reconcile-room.js'
import { createOperationReconciler } from './operation-reconciler.js'

/** The vendor's own limit for a call is 3 s (trtc 63398): after that, it does not carry the call out any more. */
const vendorLimitMs = 3000
/** Before a look that no callback can replace: a callback that comes all the same is given the chance. */
const promptMs = 200
/** The walk leaves a room to its callbacks for at most so long after its last fact. */
const maxQuietMs = 3_000

export interface ReconcilerDeps extends RoomCheckDeps {
  readonly store: EventStore
  readonly roomIndex: Pick<RoomIndex, 'openOperations' | 'roomsToReconcile' | 'activeRooms' | 'randomActiveRoom'>
  readonly isImporting: () => Promise<boolean>
  /** Milliseconds that a callback may take to confirm an operation. */
  readonly confirmationTimeoutMs: number
  /** Milliseconds that a call of the vendor takes at most, waiting included. */
  readonly maxCallMs: number
  /** Rooms that the walk for drift looks at in a second; 0 = none. */
  readonly reconcileRate: number
  /** Called with the result of a turn of the walk, and the types of the facts that it found. */
  readonly onCheck: (result: DriftCheckResult, found: readonly string[]) => void
  readonly logger: Logger
}

/** Asks the vendor by itself: to end operations that no callback ends, and to find missed callbacks. */
export const createReconciler = (parts: ReconcilerDeps) => {
  const { store, roomIndex: directory, now, confirmationTimeoutMs, maxCallMs, reconcileRate, onCheck: onLook, logger } = parts
  const driftHold = createDriftHold(store, now)
  const doubts = createMassDeletionGuard(driftHold, ({ missing, looked }) =>
    logger.error(
      { missing, checked: looked },
      `${missing} of ${looked} rooms are missing at the vendor, so none is recorded as gone. Check that LIVE_BASE_URL and LIVE_SDK_APP_ID name the right application, then decide with POST /v1/drift`,
    ),
  )
  // No client waits for these looks, so calls of clients go first.
  const background = { ...parts, ...directory, live: parts.live.inBackground() }
  const settler = createOperationReconciler({
    ...background,
    mayRecordAsGone: doubts.mayBeGone,
    graceMs: vendorLimitMs,
    confirmationMs: confirmationTimeoutMs,
    promptMs,
    callMs: maxCallMs + vendorLimitMs,
    onError: (err, roomId) => logger.error({ roomId, err }, `Could not reconcile the operations of room ${roomId}`),
  })
  const drift = createDriftScan({
    ...background,
    rate: reconcileRate,
    isBeingReconciled: settler.isReconciling,
    deletionGuard: doubts,
    quietMs: Math.min(confirmationTimeoutMs, maxQuietMs),
    onCheck: (result, roomId, found) => {
      const types = found.map(({ type }) => type)
      onLook(result, types)
      if (types.length > 0) {
        logger.info({ roomId, types }, `The drift scan found changes in room ${roomId} that no callback reported: ${types.join(', ')}`)
      }
    },
    onError: (err) => logger.error({ err }, 'The drift scan failed'),
  })
  return {
    driftHold,
    scheduleReconcile: settler.scheduleReconcile,
    lastRoundMs: drift.lastRoundMs,
    start: (): void => {
      settler.start()
      drift.start()
    },
    stop: async (): Promise<void> => void (await Promise.all([settler.stop(), drift.stop()])),
  }
}
export type Reconciler = ReturnType<typeof createReconciler>
