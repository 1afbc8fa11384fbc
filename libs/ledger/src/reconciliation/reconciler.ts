import type { Logger } from 'pino'
import type { RoomIndex } from '#index'
import type { EventStore } from '#store'
import type { CheckFile } from './check-file.js'
import { createMassDeletionGuard } from './mass-deletion-guard.js'
import { createMassDeletionHold } from './drift-hold.js'
import type { DriftCheckResult } from './drift-findings.js'
import { createDriftScan } from './drift-scan.js'
import { GapEvidence, type GapEvidenceDeps } from './gap-evidence.js'
import { getGraceMs, GracePeriod } from './grace-period.js'
import { PublicRoomScan, type PublicRoomScanDeps } from './public-rooms.js'
import type { RoomReconciliationDeps } from './reconcile-room.js'
import type { SeatCheck } from './seat-check.js'
import { createOperationReconciler } from './operation-reconciler.js'

/** The vendor times out an API call after 3 seconds and does not execute it after that (TRTC documentation, page 63398). */
const vendorTimeoutMs = 3000
/** The delay before checking an operation with the vendor when no callback is expected. It gives an unexpected callback time to arrive. */
const promptMs = 200
/** With few rooms, these intervals keep the vendor calls within a trial application's daily quota. */
const sparingIntervals = { roundMs: 30_000, listMs: 50_000 }

export interface ReconcilerDeps
  extends RoomReconciliationDeps, Pick<GapEvidenceDeps, 'findGaps'>, Pick<PublicRoomScanDeps, 'getCoveredSince'> {
  readonly store: EventStore
  readonly roomIndex: Pick<RoomIndex, 'openOperations' | 'roomsToReconcile' | 'activeRooms' | 'randomActiveRoom' | 'countActive' | 'status'>
  /** If this is omitted, a restart forgets the checks that found no change. */
  readonly checkFile?: CheckFile
  readonly isImporting: () => Promise<boolean>
  /** Returns true while callbacks wait in the inbox. All jobs pause until they are recorded. */
  readonly hasBacklog?: () => boolean
  /** How long to wait for a callback to confirm an operation, in milliseconds. */
  readonly confirmationTimeoutMs: number
  /** The longest that a vendor call can take in milliseconds, including time in the queue. */
  readonly maxCallMs: number
  /** The number of rooms that the drift scan checks per second. 0 disables the scan. */
  readonly reconcileRate: number
  /** Lets the drift scan stay below its rate if there are few rooms. */
  readonly sparesVendorCalls?: boolean
  /** Called with the creation time, in Unix milliseconds, of each public room that no callback reported. */
  readonly onLostCreate?: (createdAt: number) => void
  /** Called for each room that the drift scan checks, with the result and the types of any events that were stored. */
  readonly onCheck: (result: DriftCheckResult, found: readonly string[]) => void
  readonly seatCheck?: SeatCheck | undefined
  readonly logger: Logger
}

/**
 * Runs the background jobs that query the vendor. The operation reconciler resolves unconfirmed operations, and the drift scan finds
 * the changes and the public rooms that callbacks missed.
 */
export const createReconciler = (deps: ReconcilerDeps) => {
  const { store, roomIndex, now, confirmationTimeoutMs, maxCallMs, reconcileRate, onCheck, logger } = deps
  const graceMs = getGraceMs(confirmationTimeoutMs)
  const reportScanError = (err: unknown): void => logger.error({ err }, 'The drift scan failed')
  const gracePeriod = new GracePeriod({ store, graceMs, hasBacklog: deps.hasBacklog, onError: reportScanError })
  // Background reconciliation calls the vendor at low priority, because no client is waiting for it.
  const backgroundDeps = { ...deps, ...roomIndex, graceMs, gracePeriod, live: deps.live.inBackground() }
  const driftHold = createMassDeletionHold(store, now)
  const deletionGuard = createMassDeletionGuard(driftHold, new GapEvidence(backgroundDeps), ({ missing, looked }) =>
    logger.error(
      { missing, checked: looked },
      `${missing} of ${looked} rooms are missing at the vendor, so the drift scan has paused without marking them as destroyed. Check that LIVE_BASE_URL and LIVE_SDK_APP_ID point to the right application, then accept or discard the deletion with POST /v1/drift`,
    ),
  )
  const operationReconciler = createOperationReconciler({
    ...backgroundDeps,
    mayRecordAsGone: deletionGuard.mayRecordAsGone,
    lateExecutionMs: vendorTimeoutMs,
    confirmationMs: confirmationTimeoutMs,
    promptMs,
    callMs: maxCallMs + vendorTimeoutMs,
    onError: (err, roomId) =>
      logger.error({ roomId, err }, `Could not reconcile ${roomId ? `the operations of room ${roomId}` : 'pending operations'}`),
  })
  const intervals = deps.sparesVendorCalls ? sparingIntervals : undefined
  const driftScan = createDriftScan({
    ...backgroundDeps,
    rate: reconcileRate,
    minRoundMs: intervals?.roundMs,
    isBeingReconciled: operationReconciler.isReconciling,
    deletionGuard,
    onCheck: (result, roomId, found) => {
      const types = found.map(({ type }) => type)
      onCheck(result, types)
      if (types.length > 0) {
        logger.info({ roomId, types }, `The drift scan found changes in room ${roomId} that no callback reported: ${types.join(', ')}`)
      }
    },
    onClockAhead: () =>
      logger.warn("The drift scan is waiting, because the clock is more than an hour ahead of the vendor's. Correct the clock"),
    onError: reportScanError,
  })
  const publicRoomScan = new PublicRoomScan({
    ...backgroundDeps,
    rate: reconcileRate,
    minListIntervalMs: intervals?.listMs,
    isReady: async () =>
      !deps.hasBacklog?.() && roomIndex.status().caughtUp && deletionGuard.mayAdoptRooms() && !(await deps.isImporting()),
    onAdopted: (roomId, createdAt) => {
      deps.onLostCreate?.(createdAt)
      logger.info({ roomId }, `The drift scan adopted room ${roomId}, whose creation no callback reported`)
    },
    onError: (err) => logger.error({ err }, 'The drift scan of the public rooms failed'),
  })
  return {
    driftHold,
    scheduleReconcile: operationReconciler.scheduleReconcile,
    lastRoundMs: driftScan.lastRoundMs,
    start: (): void => {
      operationReconciler.start()
      gracePeriod.start()
      driftScan.start()
      publicRoomScan.start()
      deps.checkFile?.start()
    },
    stop: async (): Promise<void> => {
      await Promise.all([operationReconciler.stop(), driftScan.stop(), publicRoomScan.stop(), gracePeriod.stop(), deps.checkFile?.stop()])
    },
  }
}
export type Reconciler = ReturnType<typeof createReconciler>
