import { Module } from '@nestjs/common'
import { AuditModule } from '../audit/audit.module.js'
import { CallbacksModule } from '../callbacks/callbacks.module.js'
import { DeliveriesModule } from '../deliveries/deliveries.module.js'
import { FeedModule } from '../feed/feed.module.js'
import { HealthModule } from '../health/health.module.js'
import { ReconciliationModule } from '../reconciliation/reconciliation.module.js'
import { RetentionModule } from '../retention/retention.module.js'
import { AdminController } from './admin.controller.js'
import { StatusSummaryController } from './status-summary.controller.js'
import { StatusService } from './status.service.js'

/** Read-only reports for operators: the service status, the API keys, and the projections. */
@Module({
  imports: [AuditModule, CallbacksModule, DeliveriesModule, RetentionModule, FeedModule, HealthModule, ReconciliationModule],
  controllers: [AdminController, StatusSummaryController],
  providers: [StatusService],
})
export class AdminModule {}
