import { Module } from '@nestjs/common'
import { OnAirController } from './on-air.controller.js'
import { ListOnAirPeriodsHandler } from './queries/list-on-air.handler.js'

/** Reports which hosts and co-hosts were on air. */
@Module({ controllers: [OnAirController], providers: [ListOnAirPeriodsHandler] })
export class OnAirModule {}
