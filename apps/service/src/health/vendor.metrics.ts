import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import type { LiveEngineClient } from '#live-engine'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'
import { LIVE_ENGINE } from '../infrastructure/tokens.js'

/** Gauges for the vendor client's rate limiter and circuit breaker. */
@Injectable()
export class VendorMetrics implements OnModuleInit {
  constructor(@Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient) {}

  onModuleInit(): void {
    registerSingleLabelGauge('room_ledger_vendor_queue', 'Vendor calls that are waiting for the rate limiter, by API', 'api', async () =>
      Object.entries(this.liveEngine.status().queues),
    )
    registerSingleLabelGauge(
      'room_ledger_vendor_breaker',
      '1 for the current state of the circuit breaker: closed, open, or probing',
      'state',
      async () => {
        const { breaker } = this.liveEngine.status()
        return ['closed', 'open', 'probing'].map((state) => [state, state === breaker ? 1 : 0])
      },
    )
  }
}
