import { Module } from '@nestjs/common'
import { CallbacksModule } from '../callbacks/callbacks.module.js'
import { ResolveMassDeletionHoldHandler } from './commands/decide-drift.handler.js'
import { ReconcileRoomHandler } from './commands/reconcile-room.handler.js'
import { DriftController } from './drift.controller.js'
import { DriftHealthCheck } from './drift.health.js'
import { DriftMetrics } from './drift.metrics.js'
import { GetDriftStatusHandler } from './queries/get-drift.handler.js'
import { ListVendorRoomsHandler } from './queries/list-vendor-rooms.handler.js'
import { ReconciliationController } from './reconciliation.controller.js'
import { reconciliationProviders } from './reconciliation.providers.js'
import { RECONCILER } from './tokens.js'

/** Compares the ledger with the vendor's current state, to resolve unconfirmed operations and detect changes whose callback was lost. */
@Module({
  imports: [CallbacksModule],
  controllers: [ReconciliationController, DriftController],
  providers: [
    ...reconciliationProviders,
    ReconcileRoomHandler,
    ResolveMassDeletionHoldHandler,
    GetDriftStatusHandler,
    ListVendorRoomsHandler,
    DriftHealthCheck,
    DriftMetrics,
  ],
  exports: [RECONCILER, DriftHealthCheck],
})
export class ReconciliationModule {}
