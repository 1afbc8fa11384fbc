import { Module, type DynamicModule } from '@nestjs/common'
import { APP_FILTER, APP_GUARD, APP_PIPE } from '@nestjs/core'
import { CqrsModule } from '@nestjs/cqrs'
import { ProblemFilter, ProblemsController, RouteGuard, validationPipe } from '#platform'
import { AdminModule } from './admin/admin.module.js'
import { AuditModule } from './audit/audit.module.js'
import { AuthModule } from './auth/auth.module.js'
import { BroadcastsModule } from './broadcasts/broadcasts.module.js'
import type { CallbackGateway } from './callbacks/callback-gateway.js'
import { CallbackGatewayModule } from './callbacks/callback-gateway.module.js'
import { CallbacksModule } from './callbacks/callbacks.module.js'
import { CoverageModule } from './coverage/coverage.module.js'
import { DeliveriesModule } from './deliveries/deliveries.module.js'
import { ErasureModule } from './erasure/erasure.module.js'
import { FeedStatusModule } from './feed-status/feed-status.module.js'
import { FeedModule } from './feed/feed.module.js'
import { HealthModule } from './health/health.module.js'
import { InfrastructureModule, type InfrastructureOptions } from './infrastructure/infrastructure.module.js'
import { LifecycleService } from './lifecycle.service.js'
import { OnAirModule } from './on-air/on-air.module.js'
import { ReconciliationModule } from './reconciliation/reconciliation.module.js'
import { RetentionModule } from './retention/retention.module.js'
import { RoomsModule } from './rooms/rooms.module.js'

@Module({
  imports: [
    CqrsModule.forRoot(),
    RoomsModule,
    CallbacksModule,
    BroadcastsModule,
    OnAirModule,
    CoverageModule,
    FeedModule,
    FeedStatusModule,
    DeliveriesModule,
    AuditModule,
    ReconciliationModule,
    ErasureModule,
    RetentionModule,
    AdminModule,
    HealthModule,
    AuthModule,
  ],
  controllers: [ProblemsController],
  providers: [
    LifecycleService,
    { provide: APP_GUARD, useClass: RouteGuard },
    { provide: APP_PIPE, useValue: validationPipe },
    { provide: APP_FILTER, useClass: ProblemFilter },
  ],
})
export class AppModule {
  static forRoot(options: InfrastructureOptions & { readonly gateway: CallbackGateway }): DynamicModule {
    return { module: AppModule, imports: [InfrastructureModule.forRoot(options), CallbackGatewayModule.forRoot(options.gateway)] }
  }
}
