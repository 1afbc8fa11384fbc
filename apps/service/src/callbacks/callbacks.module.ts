import { Module } from '@nestjs/common'
import { CallbacksController, ImportCallbacksHandler } from './callbacks.controller.js'
import { ListQuarantineHandler, QuarantineController, ReplayCallbackHandler } from './quarantine.controller.js'

/** Reports, import and quarantine. The callbacks themselves arrive in `callbacks.plugin.ts`, without Nest. */
@Module({
  controllers: [CallbacksController, QuarantineController],
  providers: [ListQuarantineHandler, ReplayCallbackHandler, ImportCallbacksHandler],
})
export class CallbacksModule {}
