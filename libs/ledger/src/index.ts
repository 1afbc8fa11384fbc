/**
 * The application layer. It records callbacks, runs operations, reconciles rooms with the vendor, reads histories, and erases accounts.
 * It knows nothing about HTTP, and returns expected failures as `Refusal` values.
 *
 * Start with `room-ledger.ts`, then read `callbacks/receive-callbacks.ts` and `operations/run-operation.ts`.
 */
export {
  createAccessLog,
  type AccessRecord,
  type AccessFilter,
  type AccessLog,
  type AccessPage,
  type AccessLogEntry,
} from './auditing/access-log.js'
export { isSecretRevoked, readKeyRetirements, readLoggedKeys } from './auditing/key-change-log.js'
export { createAnomalyListReader, type AnomalyListReader, type AnomalyListPage } from './auditing/anomalies/read-anomalies.js'
export { createReviewRecorder, type ReviewRecorder } from './auditing/anomalies/reviews.js'
export { initializeLedger, readLedgerIdentity } from './open/ledger-identity.js'
export type { HiddenEventLookup } from './admission/hidden-events.js'
export { createImportTracker, type ImportTracker } from './callbacks/import-tracker.js'
export {
  createCallbackImporter,
  erasedListHint,
  type CallbackImporter,
  type ImportOptions,
  type ImportResult,
} from './callbacks/import-callbacks.js'
export { unmatchedBroadcastHint } from './callbacks/import-eraser.js'
export { createQuarantine, type Quarantine, type QuarantinedCallback, type ReplayResult } from './callbacks/quarantine.js'
export { createCallbackReceiver, type CallbackReceiver } from './callbacks/receive-callbacks.js'
export { createApiClientEventMetadata, encodeRoomPosition, decodePosition, encodePosition } from './common/envelope.js'
export { StateFile } from './common/state-file.js'
export type { Mention } from './erasure/eraser.js'
export { mentionPolicies, type MentionCounts, type MentionPolicy } from './rewrite/journal-entries.js'
export { getParameterKind } from './stored-events/event-fields.js'
export { containsAccount } from './stored-events/replace-word.js'
export { withRemainingSteps, type WithRemainingSteps } from './erasure/remaining-steps.js'
export { CandidateIndex } from './erasure/candidate-index.js'
export {
  doesReasonNameAnyAccount,
  eraseList,
  erasureLimits,
  finishErasures,
  type ErasureListRequest,
  type ErasureOutcome,
  type ListStepRunner,
} from './erasure/erase-list.js'
export { ErasurePlanner } from './erasure/erasure-plan.js'
export {
  AccountErasureService,
  type ErasurePreview,
  type ErasureProgress,
  type ErasureCounts,
  type ErasureRequest,
  type RecordedErasure,
} from './erasure/erasures.js'
export { getRetentionCutoff } from './retention/expired-data.js'
export { createLocalTaskRunner, type LogTaskRunner } from './log-tasks.js'
export { previewRetention, type RetentionPreview } from './retention/retention-preview.js'
export { HoldMeasurer, type HoldExtent } from './legal-holds/hold-measurer.js'
export { holdScopes, type HoldScope, type LegalHold } from './legal-holds/hold-records.js'
export { LegalHoldService } from './legal-holds/legal-holds.js'
export { createRetentionService, type RetentionService, type RetentionStatus } from './retention/retention.js'
export {
  massDeletionDecisions,
  type MassDeletionDecision,
  type MassDeletionHold,
  type DriftScanState,
} from './reconciliation/drift-hold.js'
export { CheckFile } from './reconciliation/check-file.js'
export type { DriftCheckResult } from './reconciliation/drift-findings.js'
export { getGraceMs } from './reconciliation/grace-period.js'
export type { SeatCheck, SeatCheckOutcome } from './reconciliation/seat-check.js'
export { hashRoomExtras, type RoomTag } from './operations/if-match.js'
export { wasThrottled } from './operations/plan-attempt.js'
export { createOperationRunner, type OperationRunner } from './operations/run-operation.js'
export { createReadConsistencyBarrier, maxCatchUpWaitMs, type ReadConsistencyBarrier } from './rooms/position-waiter.js'
export { readCitedOwners, readOwnerPage, type OwnersPage } from './rooms/owner-page.js'
export { createPageCache, type PageCache } from './rooms/page-cache.js'
export { readOwnershipsAsOf, type OwnershipAsOf } from './rooms/ownerships-as-of.js'
export type { Page } from '#index'
export { readHistoryPage } from './rooms/room-history.js'
export { readRoomLifeEnds, type RoomLifeEnd } from './rooms/life-ends.js'
export { readOwnerAt, readOwnerships } from './rooms/ownerships.js'
export type { RoomVersion } from './rooms/room-generations.js'
export { readLastRestoreMark, type RestoreMark } from './common/history-marks.js'
export { readRoomAsOf } from './rooms/room-as-of.js'
export { readRoomsBeforeOperations, type RoomBeforeOperation } from './rooms/room-before-operation.js'
export { getTimelineAtRevision, getTimelineKnownAt, hasVendorRejection, type RoomTimeline } from './rooms/timeline/room-timeline.js'
export { isRefusal, type Refusal } from './common/refusal.js'
export { createRoomLedger, type OperationConfirmedListener, type RoomLedger } from './rooms/room-ledger.js'
export { createReconciler, type Reconciler } from './reconciliation/reconciler.js'
export { reconcileRoom, type RoomReconciliationDeps } from './reconciliation/reconcile-room.js'
export { lostWebhookChangeReason, pauseAfterLoss, resumeRetention } from './continuity/pause.js'
export { retentionPauseReasons, SettledCheck, type RetentionPause, type SettledProbes } from './retention/settled-check.js'
export { createRewriteServices, type RewriteServices } from './rewrite-services.js'
export { RewriteRunner } from './rewrite/rewrite-runner.js'
export { erasureJournalStream, finishedBatchesStream, listUnfinishedRewrites } from './rewrite/rewrite-journal.js'
export {
  accessLogStream,
  callbackStreams,
  projectionStreamPrefixes,
  erasuresStream,
  merkleTreeStreams,
  sessionGrantStreamPrefix,
  signOutStreamPrefix,
} from './common/streams.js'
export { maxClockLeadMs } from './common/vendor-time.js'
export { findEventsWithoutRecord } from './retention/lost-records.js'
