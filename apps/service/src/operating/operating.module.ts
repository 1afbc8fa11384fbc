import { Module } from '@nestjs/common'
import { TerminusModule } from '@nestjs/terminus'
import { HealthController, MetricsController, ProblemsController } from '#platform'
import { DecideDriftHandler, DriftController } from './drift.controller.js'
import { EraseAccountHandler, ErasuresController } from './erasures.controller.js'
import { ListVendorRoomsHandler, OperatingController, ReconcileRoomHandler } from './operating.controller.js'

@Module({
  imports: [TerminusModule.forRoot({ logger: false })],
  controllers: [OperatingController, DriftController, ErasuresController, HealthController, MetricsController, ProblemsController],
  providers: [ListVendorRoomsHandler, ReconcileRoomHandler, DecideDriftHandler, EraseAccountHandler],
})
export class OperatingModule {}
