import { Module } from '@nestjs/common'
import { OnAirController } from './on-air.controller.js'
import { ListOnAirHandler } from './queries/list-on-air.handler.js'

/** Reports which hosts and co-hosts were on air. No other module depends on this one. */
@Module({
  controllers: [OnAirController],
  providers: [ListOnAirHandler],
})
export class OnAirModule {}
