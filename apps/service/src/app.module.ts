import { Global, Module, type DynamicModule, type Provider } from '@nestjs/common'
import { APP_FILTER, APP_GUARD } from '@nestjs/core'
import { CqrsModule } from '@nestjs/cqrs'
import { HEALTH_CHECKS, loggingModule, ProblemFilter, RouteGuard, type Settings } from '#platform'
import { AuditModule } from './audit/audit.module.js'
import { CallbacksModule } from './callbacks/callbacks.module.js'
import { CommandsModule } from './commands/commands.controller.js'
import type { Service } from './compose.js'
import { ConsoleModule } from './console/console.module.js'
import { FeedModule } from './feed/feed.module.js'
import { OperatingModule } from './operating/operating.module.js'
import { Audit, Callbacks, Deliveries, FeedServices, Operations, Rooms, SigningIn } from './parts.js'
import { RoomsModule } from './rooms/rooms.module.js'

interface ModuleParts {
  readonly settings: Pick<Settings, 'logLevel'>
  readonly service: Service
  readonly signingIn: SigningIn
}

/** A module for each group of addresses, over one set of parts that are plain functions and objects. */
@Global()
@Module({})
export class AppModule {
  static with({ settings, service, signingIn }: ModuleParts): DynamicModule {
    const parts: Provider[] = [
      { provide: Rooms, useValue: service.rooms },
      { provide: Operations, useValue: service.operations },
      { provide: Callbacks, useValue: service.callbacks },
      { provide: FeedServices, useValue: service.feedServices },
      { provide: Deliveries, useValue: service.deliveries },
      { provide: Audit, useValue: service.audit },
      { provide: SigningIn, useValue: signingIn },
      { provide: HEALTH_CHECKS, useValue: service.checks },
    ]
    return {
      module: AppModule,
      imports: [
        CqrsModule.forRoot(),
        loggingModule(settings.logLevel),
        CommandsModule,
        CallbacksModule,
        RoomsModule,
        FeedModule,
        AuditModule,
        OperatingModule,
        ConsoleModule,
      ],
      providers: [...parts, { provide: APP_FILTER, useClass: ProblemFilter }, { provide: APP_GUARD, useClass: RouteGuard }],
      exports: parts,
    }
  }
}
