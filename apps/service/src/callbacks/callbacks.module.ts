import { Module } from '@nestjs/common'
import { DeliveriesModule } from '../deliveries/deliveries.module.js'
import { ReconciliationModule } from '../reconciliation/reconciliation.module.js'
import { ReceivedCallbackLog } from './arrival-log.js'
import { BeforeHookService } from './before-hook.service.js'
import { CallbackAdminController } from './callback-admin.controller.js'
import { CallbackAuth } from './callback-auth.js'
import { CallbackMonitor } from './callback-monitor.js'
import { CallbacksHealthCheck } from './callbacks.health.js'
import { callbackProviders } from './callbacks.providers.js'
import { ImportCallbacksHandler } from './commands/import-callbacks.handler.js'
import { ReplayCallbackHandler } from './commands/replay-callback.handler.js'
import { MissingCallbacksService } from './missing-callbacks.service.js'
import { QuarantineController } from './quarantine.controller.js'
import { ListQuarantineHandler } from './queries/list-quarantine.handler.js'
import { RecordCallbackHandler } from './record-callback.handler.js'
import { VendorCallbackController } from './vendor-callback.controller.js'

/** Receives the vendor's callbacks and turns them into domain events. Start reading at `VendorCallbackController`. */
@Module({
  imports: [DeliveriesModule, ReconciliationModule],
  controllers: [VendorCallbackController, CallbackAdminController, QuarantineController],
  providers: [
    ...callbackProviders,
    RecordCallbackHandler,
    ImportCallbacksHandler,
    ReplayCallbackHandler,
    ListQuarantineHandler,
    CallbackAuth,
    CallbackMonitor,
    MissingCallbacksService,
    CallbacksHealthCheck,
  ],
  exports: [ReceivedCallbackLog, BeforeHookService, CallbackMonitor, MissingCallbacksService, CallbacksHealthCheck],
})
export class CallbacksModule {}
