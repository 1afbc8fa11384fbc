import { Module } from '@nestjs/common'
import { ArrivalService } from './monitoring/arrival.service.js'
import { CallbackAdminController } from './admin/callback-admin.controller.js'
import { CallbacksHealthCheck } from './monitoring/callbacks.health.js'
import { callbackProviders } from './callbacks.providers.js'
import { ImportCallbacksHandler } from './admin/commands/import-callbacks.handler.js'
import { ReplayCallbackHandler } from './admin/commands/replay-callback.handler.js'
import { UnreportedChangeFinder } from './monitoring/unreported-change-finder.js'
import { MissingCallbacksService } from './monitoring/missing-callbacks.service.js'
import { QuarantineController } from './admin/quarantine.controller.js'
import { ListQuarantineHandler } from './admin/queries/list-quarantine.handler.js'
import { RecordCallbackHandler } from './record-callback.handler.js'
import { CALLBACK_RECEIVER, IMPORT_TRACKER } from './tokens.js'
import { VendorCallbackController } from './vendor-callback.controller.js'

/** Receives the vendor's callbacks and turns them into domain events. Start reading at `VendorCallbackController`. */
@Module({
  controllers: [VendorCallbackController, CallbackAdminController, QuarantineController],
  providers: [
    ...callbackProviders,
    RecordCallbackHandler,
    ImportCallbacksHandler,
    ReplayCallbackHandler,
    ListQuarantineHandler,
    UnreportedChangeFinder,
    ArrivalService,
    MissingCallbacksService,
    CallbacksHealthCheck,
  ],
  exports: [CALLBACK_RECEIVER, IMPORT_TRACKER, ArrivalService, MissingCallbacksService, CallbacksHealthCheck],
})
export class CallbacksModule {}
