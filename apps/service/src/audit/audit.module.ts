import { Module } from '@nestjs/common'
import { ErasureModule } from '../erasure/erasure.module.js'
import { AccessLogController } from './access-log/access-log.controller.js'
import { AccessRecorder } from './access-log/access-recorder.service.js'
import { ActivityController } from './activity/activity.controller.js'
import { AnomaliesController } from './anomalies/anomalies.controller.js'
import { AuditHealthCheck } from './audit.health.js'
import { AuditMetrics } from './audit.metrics.js'
import { auditProviders } from './audit.providers.js'
import { CheckpointsController } from './proofs/checkpoints.controller.js'
import { CheckpointsService } from './proofs/checkpoints.service.js'
import { AcknowledgeRestoreHandler } from './restores/acknowledge-restore.handler.js'
import { ReviewAnomaliesHandler } from './anomalies/review-anomalies.handler.js'
import { EventLookupService } from './proofs/event-lookup.service.js'
import { EvidenceController } from './evidence/evidence.controller.js'
import { ExportStatementService } from './exports/export-statement.service.js'
import { ExportController } from './exports/export.controller.js'
import { KeyChangeRecorder } from './access-log/key-change-recorder.service.js'
import { OwnerChangesController } from './owners/owner-changes.controller.js'
import { OwnerReportController } from './owners/report/owner-report.controller.js'
import { OwnerController } from './owners/owner.controller.js'
import { ProofsController } from './proofs/proofs.controller.js'
import { PublicKeysController } from './proofs/public-keys.controller.js'
import { CountOpenAnomaliesHandler } from './anomalies/count-open-anomalies.handler.js'
import { ExportAccessLogHandler } from './access-log/export-accesses.handler.js'
import { ExportActivityHandler } from './activity/export-activity.handler.js'
import { ExportAnomaliesHandler } from './anomalies/export-anomalies.handler.js'
import { ExportEventsHandler } from './exports/export-events.handler.js'
import { ExportOwnerChangesHandler } from './owners/export-owner-changes.handler.js'
import { FindOwnerHandler } from './owners/find-owner.handler.js'
import { GetEvidenceHandler } from './evidence/get-evidence.handler.js'
import { GetLatestCheckpointHandler } from './proofs/get-latest-checkpoint.handler.js'
import { GetOwnerReportHandler } from './owners/report/get-owner-report.handler.js'
import { GetRecordedEventHandler } from './proofs/get-recorded-event.handler.js'
import { ListAccessLogHandler } from './access-log/list-accesses.handler.js'
import { ListActivityHandler } from './activity/list-activity.handler.js'
import { ListAnomaliesHandler } from './anomalies/list-anomalies.handler.js'
import { ListCheckpointsHandler } from './proofs/list-checkpoints.handler.js'
import { ListOwnerChangesHandler } from './owners/list-owner-changes.handler.js'
import { ListPublicKeysHandler } from './proofs/list-public-keys.handler.js'
import { ListRestoresHandler } from './restores/list-restores.handler.js'
import { ProveConsistencyHandler } from './proofs/prove-consistency.handler.js'
import { ProveInclusionHandler } from './proofs/prove-inclusion.handler.js'
import { RecordedEventsController } from './proofs/recorded-events.controller.js'
import { RestoresController } from './restores/restores.controller.js'
import { RewriteWatcher } from './rewrite-watcher.service.js'
import { ACCESS_LOG } from './tokens.js'
import { VerifierController } from './evidence/verifier.controller.js'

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
    ExportAnomaliesHandler,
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
  exports: [ACCESS_LOG, AccessRecorder, KeyChangeRecorder, AuditHealthCheck],
})
export class AuditModule {}
