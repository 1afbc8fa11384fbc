import { Module, type DynamicModule, type InjectionToken, type Provider } from '@nestjs/common'
import { RunTracker } from '#ledger/coverage'
import { CallbackIntake, Inbox } from '#ledger/inbox'
import { INBOX_FORWARDERS } from '../deliveries/tokens.js'
import { BeforeHookService } from './before-hooks/before-hook.service.js'
import { CallbackAuth } from './callback-auth.js'
import { CallbackGateway } from './callback-gateway.js'
import { CallbackMonitor } from './callback-monitor.js'
import { ForwardingIntake } from './forwarding/forwarding-intake.js'
import { ReceivedCallbackLog } from './received-callback-log.js'
import { CALLBACK_READER } from './tokens.js'

/** Makes the services of the `CallbackGateway` injectable. */
@Module({})
export class CallbackGatewayModule {
  static forRoot(gateway: CallbackGateway): DynamicModule {
    const expose = (provide: InjectionToken, name: keyof CallbackGateway): Provider => ({ provide, useFactory: () => gateway[name] })
    const providers = [
      { provide: CallbackGateway, useFactory: () => gateway },
      expose(Inbox, 'inbox'),
      expose(CallbackIntake, 'intake'),
      expose(CALLBACK_READER, 'read'),
      expose(INBOX_FORWARDERS, 'forwarders'),
      expose(ForwardingIntake, 'forwardingIntake'),
      expose(BeforeHookService, 'beforeHooks'),
      expose(ReceivedCallbackLog, 'receivedLog'),
      expose(RunTracker, 'runTracker'),
      expose(CallbackMonitor, 'monitor'),
      expose(CallbackAuth, 'auth'),
    ]
    return { module: CallbackGatewayModule, global: true, providers, exports: providers }
  }
}
