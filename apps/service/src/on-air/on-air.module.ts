import { Global, Module } from '@nestjs/common'
import { CALLBACK_EXTENSION, SEAT_CHECK } from '../infrastructure/tokens.js'
import { OnAirController } from './on-air.controller.js'
import { onAirProviders } from './on-air.providers.js'
import { ListOnAirPeriodsHandler } from './queries/list-on-air.handler.js'

/**
 * Records and reports which hosts and co-hosts were on air. No other module depends on this one. It is global only so that it can provide
 * the optional `CALLBACK_EXTENSION` and `SEAT_CHECK` tokens.
 */
@Global()
@Module({
  controllers: [OnAirController],
  providers: [...onAirProviders, ListOnAirPeriodsHandler],
  exports: [CALLBACK_EXTENSION, SEAT_CHECK],
})
export class OnAirModule {}
