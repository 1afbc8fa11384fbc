// These health checks never mark the instance as unready, because it can still handle room requests while deliveries fail.
// `/health/ready` is public, so they report only counts and never name a webhook or backend.
import { Inject, Injectable } from '@nestjs/common'
import type { CallbackForwarder } from '#feed/deliveries'
import type { HealthCheck } from '#platform'
import { DeliveryStatusService } from './delivery-status.service.js'
import { FORWARDING } from './tokens.js'

@Injectable()
export class WebhooksHealthCheck implements HealthCheck {
  readonly name = 'deliveries'
  readonly informational = true

  constructor(private readonly status: DeliveryStatusService) {}

  async check(): Promise<{ ok: boolean; detail: object }> {
    const { failing, paused, failed } = await this.status.webhookSummary()
    return { ok: failing + failed === 0, detail: { failing, paused, failed } }
  }
}

@Injectable()
export class ForwardingHealthCheck implements HealthCheck {
  readonly name = 'forwards'
  readonly informational = true

  constructor(
    private readonly status: DeliveryStatusService,
    @Inject(FORWARDING) private readonly forwarding: CallbackForwarder,
  ) {}

  /** `/health/ready` includes this check only if callback forwarding is configured. */
  get isEnabled(): boolean {
    return this.forwarding.targets.length > 0
  }

  async check(): Promise<{ ok: boolean; detail: object }> {
    const detail = await this.status.forwardSummary()
    return { ok: detail.behind === 0, detail }
  }
}
