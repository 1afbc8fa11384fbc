import { Module } from '@nestjs/common'
import { ErasureModule } from '../erasure/erasure.module.js'
import { HealthModule } from '../health/health.module.js'
import { ClockCheck } from './clock-check.service.js'
import { RetentionControl } from './retention-control.service.js'
import { RetentionController } from './retention.controller.js'

/** Decides when retention may run. `ErasureModule` provides the job that it runs. */
@Module({
  imports: [ErasureModule, HealthModule],
  controllers: [RetentionController],
  providers: [ClockCheck, RetentionControl],
  exports: [RetentionControl],
})
export class RetentionModule {}
