import { Module } from '@nestjs/common'
import { ArrivalService } from './arrival.service.js'
import { CallbackAdminController } from './callback-admin.controller.js'
import { CallbacksHealthCheck } from './callbacks.health.js'
import { callbackProviders } from './callbacks.providers.js'
import { ImportCallbacksHandler } from './commands/import-callbacks.handler.js'
import { ReplayCallbackHandler } from './commands/replay-callback.handler.js'
import { UnreportedChangeFinder } from './unreported-change-finder.js'
import { MissingCallbacksService } from './missing-callbacks.service.js'
import { QuarantineController } from './quarantine.controller.js'
import { ListQuarantineHandler } from './queries/list-quarantine.handler.js'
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
