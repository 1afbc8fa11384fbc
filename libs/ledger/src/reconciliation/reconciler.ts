import type { Logger } from 'pino'
import type { RoomIndex } from '#index'
import type { EventStore } from '#store'
import { createMassDeletionGuard } from '../drift/mass-deletion-guard.js'
import { createMassDeletionHold } from '../drift/drift-hold.js'
import { createDriftScan, type DriftCheckResult } from '../drift/drift-scan.js'
import { GapRecovery, type GapRecoveryDeps } from '../drift/gap-recovery.js'
import type { RoomReconciliationDeps } from './reconcile-room.js'
import type { SeatCheck } from './seat-check.js'
import { createOperationReconciler } from './operation-reconciler.js'

/** The vendor times out an API call after 3 seconds and does not execute it after that (TRTC documentation, page 63398). */
const vendorTimeoutMs = 3000
/** The delay before checking an operation with the vendor when no callback is expected. It gives an unexpected callback time to arrive. */
const promptMs = 200
/** The drift scan skips a room for at most this long after its latest event, to give further callbacks time to arrive. */
export const maxQuietMs = 3_000

export interface ReconcilerDeps extends RoomReconciliationDeps, Pick<GapRecoveryDeps, 'findGaps'> {
  readonly store: EventStore
  readonly roomIndex: Pick<RoomIndex, 'openOperations' | 'roomsToReconcile' | 'activeRooms' | 'randomActiveRoom' | 'status'>
  readonly isImporting: () => Promise<boolean>
  /** Returns true while callbacks wait in the inbox. All jobs pause until they are recorded. */
  readonly hasBacklog?: () => boolean
  /** How long to wait for a callback to confirm an operation, in milliseconds. */
  readonly confirmationTimeoutMs: number
  /** The longest that a vendor call can take in milliseconds, including time in the queue. */
  readonly maxCallMs: number
  /** The number of rooms that the drift scan checks per second. 0 disables the scan. */
  readonly reconcileRate: number
  /** Called for each room that the drift scan checks, with the result and the types of any events that were stored. */
  readonly onCheck: (result: DriftCheckResult, found: readonly string[]) => void
  readonly seatCheck?: SeatCheck | undefined
  readonly logger: Logger
}

/**
 * Runs the background jobs that query the vendor. The operation reconciler resolves unconfirmed operations, the drift scan finds
 * changes that callbacks missed, and the gap recovery finds the rooms that a coverage gap hid.
 */
export const createReconciler = (deps: ReconcilerDeps) => {
  const { store, roomIndex, now, confirmationTimeoutMs, maxCallMs, reconcileRate, onCheck, logger } = deps
  const driftHold = createMassDeletionHold(store, now)
  const deletionGuard = createMassDeletionGuard(driftHold, ({ missing, looked }) =>
    logger.error(
      { missing, checked: looked },
      `${missing} of ${looked} rooms are missing at the vendor, so the drift scan has paused without marking them as destroyed. Check that LIVE_BASE_URL and LIVE_SDK_APP_ID point to the right application, then accept or discard the deletion with POST /v1/drift`,
    ),
  )
  // Background reconciliation calls the vendor at low priority, because no client is waiting for it.
  const backgroundDeps = { ...deps, ...roomIndex, live: deps.live.inBackground() }
  const operationReconciler = createOperationReconciler({
    ...backgroundDeps,
    mayRecordAsGone: deletionGuard.mayRecordAsGone,
    graceMs: vendorTimeoutMs,
    confirmationMs: confirmationTimeoutMs,
    promptMs,
    callMs: maxCallMs + vendorTimeoutMs,
    onError: (err, roomId) =>
      logger.error({ roomId, err }, `Could not reconcile ${roomId ? `the operations of room ${roomId}` : 'pending operations'}`),
  })
  const quietMs = Math.min(confirmationTimeoutMs, maxQuietMs)
  const driftScan = createDriftScan({
    ...backgroundDeps,
    rate: reconcileRate,
    isBeingReconciled: operationReconciler.isReconciling,
    deletionGuard,
    quietMs,
    onCheck: (result, roomId, found) => {
      const types = found.map(({ type }) => type)
      onCheck(result, types)
      if (types.length > 0) {
        logger.info({ roomId, types }, `The drift scan found changes in room ${roomId} that no callback reported: ${types.join(', ')}`)
      }
    },
    onError: (err) => logger.error({ err }, 'The drift scan failed'),
  })
  const gapRecovery = new GapRecovery({
    ...backgroundDeps,
    quietMs,
    mayRecordAsGone: deletionGuard.mayRecordAsGone,
    isReady: async () => roomIndex.status().caughtUp && !(await deps.isImporting()) && !(await deletionGuard.isHeld()),
    hurryDriftScan: driftScan.hurry,
    onAdopted: (roomId) => logger.info({ roomId }, `Adopted room ${roomId}, which was created during a coverage gap`),
    onError: (err) => logger.error({ err }, 'The search for rooms that were created during a coverage gap failed'),
  })
  return {
    driftHold,
    scheduleReconcile: operationReconciler.scheduleReconcile,
    lastRoundMs: driftScan.lastRoundMs,
    start: (): void => {
      operationReconciler.start()
      driftScan.start()
      if (reconcileRate > 0) {
        gapRecovery.start()
      }
    },
    stop: async (): Promise<void> => void (await Promise.all([operationReconciler.stop(), driftScan.stop(), gapRecovery.stop()])),
  }
}
export type Reconciler = ReturnType<typeof createReconciler>
