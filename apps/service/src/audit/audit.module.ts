import { Module } from '@nestjs/common'
import { AccessLogController } from './access-log.controller.js'
import { AnomaliesController, CountOpenAnomaliesHandler, ListAnomaliesHandler, ReviewAnomaliesHandler } from './anomalies.controller.js'
import { CheckpointsController, LatestCheckpointHandler, ListCheckpointsHandler } from './checkpoints.controller.js'
import { EventsController, ReadEventHandler } from './events.controller.js'
import { ExportController, ExportRecordHandler } from './export/export.controller.js'
import { WhoOwnedController, WhoOwnedHandler } from './owner/who-owned.controller.js'
import { ProofsController, ProveConsistencyHandler, ProveInclusionHandler } from './proofs.controller.js'
import { PublicKeysController } from './public-keys.controller.js'
import { ReportController, ReportOwnersHandler } from './report/report.controller.js'
import { VerifyProgramController } from './verify-program.controller.js'

/** Routes for compliance teams: proofs, exports and the access log. */
@Module({
  controllers: [
    CheckpointsController,
    ProofsController,
    ExportController,
    EventsController,
    WhoOwnedController,
    ReportController,
    PublicKeysController,
    AccessLogController,
    AnomaliesController,
    VerifyProgramController,
  ],
  providers: [
    ListCheckpointsHandler,
    LatestCheckpointHandler,
    ProveInclusionHandler,
    ProveConsistencyHandler,
    ExportRecordHandler,
    ReadEventHandler,
    WhoOwnedHandler,
    ReportOwnersHandler,
    ListAnomaliesHandler,
    CountOpenAnomaliesHandler,
    ReviewAnomaliesHandler,
  ],
})
export class AuditModule {}
