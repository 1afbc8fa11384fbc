import { Module, type DynamicModule } from '@nestjs/common'
import { RunTracker } from '#ledger/coverage'
import { CallbackIntake, Inbox } from '#ledger/inbox'
import { provide } from '#platform'
import { INBOX_FORWARDERS } from '../deliveries/tokens.js'
import { BeforeHookService } from './before-hooks/before-hook.service.js'
import { CallbackAuth } from './callback-auth.js'
import { CallbackGateway } from './callback-gateway.js'
import { CallbackMonitor } from './monitoring/callback-monitor.js'
import { CallbackForwarding } from './forwarding/callback-forwarding.js'
import { ReceivedCallbackLog } from './monitoring/received-callback-log.js'
import { CALLBACK_READER } from './tokens.js'

/** Makes the services of the `CallbackGateway` injectable. */
@Module({})
export class CallbackGatewayModule {
  static forRoot(gateway: CallbackGateway): DynamicModule {
    const providers = [
      provide(CallbackGateway, {}, () => gateway),
      provide(Inbox, {}, () => gateway.inbox),
      provide(CallbackIntake, {}, () => gateway.intake),
      provide(CALLBACK_READER, {}, () => gateway.read),
      provide(INBOX_FORWARDERS, {}, () => gateway.forwarders),
      provide(CallbackForwarding, {}, () => gateway.forwarding),
      provide(BeforeHookService, {}, () => gateway.beforeHooks),
      provide(ReceivedCallbackLog, {}, () => gateway.receivedLog),
      provide(RunTracker, {}, () => gateway.runTracker),
      provide(CallbackMonitor, {}, () => gateway.monitor),
      provide(CallbackAuth, {}, () => gateway.auth),
    ]
    return { module: CallbackGatewayModule, global: true, providers, exports: providers }
  }
}
