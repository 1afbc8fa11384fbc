import { Module } from '@nestjs/common'
import { TerminusModule } from '@nestjs/terminus'
import { createToken, HEALTH_CHECKS, HealthController, MetricsController, provide } from '#platform'
import { AuditHealthCheck } from '../audit/audit.health.js'
import { AuditModule } from '../audit/audit.module.js'
import { CallbacksHealthCheck } from '../callbacks/monitoring/callbacks.health.js'
import { CallbacksModule } from '../callbacks/callbacks.module.js'
import { ForwardingHealthCheck, WebhooksHealthCheck } from '../deliveries/deliveries.health.js'
import { DeliveriesModule } from '../deliveries/deliveries.module.js'
import { DriftHealthCheck } from '../reconciliation/drift.health.js'
import { ReconciliationModule } from '../reconciliation/reconciliation.module.js'
import { EVENT_STORE, SETTINGS } from '../infrastructure/tokens.js'
import { registerBackupGauge } from './backup.metrics.js'
import { CallbackHealthController } from './callback-health.controller.js'
import { ClockMonitor } from './clock-monitor.js'
import { ProjectionWatchdog } from './projection-watchdog.js'
import { ProjectionsHealthCheck } from './projections.health.js'
import { ReadModelMonitor } from './read-model-monitor.js'
import { ReadModelMetrics } from './read-model.metrics.js'
import { RoomIndexHealthCheck } from './room-index.health.js'
import { StoreHealthCheck } from './store.health.js'
import { RoomStreamsHealthCheck } from './streams.health.js'
import { MerkleTreeHealthCheck } from './tree.health.js'
import { VendorHealthCheck } from './vendor.health.js'
import { VendorMetrics } from './vendor.metrics.js'

/** The health checks for `/health/ready`. The endpoint is public, so results must not reveal webhook, backend, file, or host names. */
const healthChecksProvider = provide(
  HEALTH_CHECKS,
  {
    StoreHealthCheck,
    ProjectionsHealthCheck,
    RoomIndexHealthCheck,
    MerkleTreeHealthCheck,
    RoomStreamsHealthCheck,
    VendorHealthCheck,
    ClockMonitor,
    AuditHealthCheck,
    DriftHealthCheck,
    WebhooksHealthCheck,
    ForwardingHealthCheck,
    CallbacksHealthCheck,
  },
  (checks) => Object.values(checks).filter((check) => !(check instanceof ForwardingHealthCheck) || check.isEnabled),
)

/** Serves `/health/live`, `/health/ready`, `/health/callbacks`, and `/metrics`. Feature modules provide their own checks and metrics. */
@Module({
  imports: [TerminusModule.forRoot({ logger: false }), AuditModule, CallbacksModule, DeliveriesModule, ReconciliationModule],
  controllers: [HealthController, CallbackHealthController, MetricsController],
  providers: [
    healthChecksProvider,
    StoreHealthCheck,
    ProjectionsHealthCheck,
    RoomIndexHealthCheck,
    MerkleTreeHealthCheck,
    RoomStreamsHealthCheck,
    VendorHealthCheck,
    ClockMonitor,
    ReadModelMonitor,
    ReadModelMetrics,
    VendorMetrics,
    provide(createToken<void>('BACKUP_GAUGE'), { settings: SETTINGS, store: EVENT_STORE }, ({ settings, store }) =>
      registerBackupGauge(settings, store),
    ),
    ProjectionWatchdog,
  ],
  exports: [StoreHealthCheck, VendorHealthCheck, ClockMonitor, ProjectionWatchdog, ReadModelMonitor],
})
export class HealthModule {}
