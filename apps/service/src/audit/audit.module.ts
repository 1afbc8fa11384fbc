import { Module } from '@nestjs/common'
import { ErasureModule } from '../erasure/erasure.module.js'
import { AccessLogController } from './access-log.controller.js'
import { AccessRecorder } from './access-recorder.service.js'
import { ActivityController } from './activity.controller.js'
import { AnomaliesController } from './anomalies.controller.js'
import { AuditHealthCheck } from './audit.health.js'
import { AuditMetrics } from './audit.metrics.js'
import { auditProviders } from './audit.providers.js'
import { CheckpointsController } from './checkpoints.controller.js'
import { CheckpointsService } from './checkpoints.service.js'
import { AcknowledgeRestoreHandler } from './commands/acknowledge-restore.handler.js'
import { ReviewAnomaliesHandler } from './commands/review-anomalies.handler.js'
import { EventLookupService } from './event-lookup.service.js'
import { EvidenceController } from './evidence.controller.js'
import { ExportStatementService } from './export-statement.service.js'
import { ExportController } from './export.controller.js'
import { KeyChangeRecorder } from './key-change-recorder.service.js'
import { OwnerChangesController } from './owner-changes.controller.js'
import { OwnerReportController } from './owner-report.controller.js'
import { OwnerController } from './owner.controller.js'
import { ProofsController } from './proofs.controller.js'
import { PublicKeysController } from './public-keys.controller.js'
import { CountOpenAnomaliesHandler } from './queries/count-open-anomalies.handler.js'
import { ExportAccessLogHandler } from './queries/export-accesses.handler.js'
import { ExportActivityHandler } from './queries/export-activity.handler.js'
import { ExportEventsHandler } from './queries/export-events.handler.js'
import { ExportOwnerChangesHandler } from './queries/export-owner-changes.handler.js'
import { FindOwnerHandler } from './queries/find-owner.handler.js'
import { GetEvidenceHandler } from './queries/get-evidence.handler.js'
import { GetLatestCheckpointHandler } from './queries/get-latest-checkpoint.handler.js'
import { GetOwnerReportHandler } from './queries/get-owner-report.handler.js'
import { GetRecordedEventHandler } from './queries/get-recorded-event.handler.js'
import { ListAccessLogHandler } from './queries/list-accesses.handler.js'
import { ListActivityHandler } from './queries/list-activity.handler.js'
import { ListAnomaliesHandler } from './queries/list-anomalies.handler.js'
import { ListCheckpointsHandler } from './queries/list-checkpoints.handler.js'
import { ListOwnerChangesHandler } from './queries/list-owner-changes.handler.js'
import { ListPublicKeysHandler } from './queries/list-public-keys.handler.js'
import { ListRestoresHandler } from './queries/list-restores.handler.js'
import { ProveConsistencyHandler } from './queries/prove-consistency.handler.js'
import { ProveInclusionHandler } from './queries/prove-inclusion.handler.js'
import { RecordedEventsController } from './recorded-events.controller.js'
import { RestoresController } from './restores.controller.js'
import { RewriteWatcher } from './rewrite-watcher.service.js'
import { ACCESS_LOG, CHECKPOINT_SIGNER } from './tokens.js'
import { VerifierController } from './verifier.controller.js'

/** Provides the compliance features: signed checkpoints, proofs, exports, owner reports, anomalies, and the access log. */
@Module({
  imports: [ErasureModule],
  controllers: [
    CheckpointsController,
    ProofsController,
    RestoresController,
    ExportController,
    EvidenceController,
    OwnerChangesController,
    ActivityController,
    RecordedEventsController,
    OwnerController,
    OwnerReportController,
    PublicKeysController,
    AccessLogController,
    AnomaliesController,
    VerifierController,
  ],
  providers: [
    ...auditProviders,
    AccessRecorder,
    AuditHealthCheck,
    AuditMetrics,
    CheckpointsService,
    EventLookupService,
    ExportStatementService,
    KeyChangeRecorder,
    RewriteWatcher,

    AcknowledgeRestoreHandler,
    ReviewAnomaliesHandler,

    CountOpenAnomaliesHandler,
    ExportAccessLogHandler,
    ExportActivityHandler,
    ExportEventsHandler,
    ExportOwnerChangesHandler,
    FindOwnerHandler,
    GetEvidenceHandler,
    GetLatestCheckpointHandler,
    GetOwnerReportHandler,
    GetRecordedEventHandler,
    ListAccessLogHandler,
    ListActivityHandler,
    ListAnomaliesHandler,
    ListCheckpointsHandler,
    ListOwnerChangesHandler,
    ListPublicKeysHandler,
    ListRestoresHandler,
    ProveConsistencyHandler,
    ProveInclusionHandler,
  ],
  exports: [ACCESS_LOG, CHECKPOINT_SIGNER, AccessRecorder, KeyChangeRecorder, AuditHealthCheck],
})
export class AuditModule {}
