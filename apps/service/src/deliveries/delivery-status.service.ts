import { Inject, Injectable } from '@nestjs/common'
import { maxForwardDelaySeconds, type CallbackForwarder } from '#feed/deliveries'
import { FORWARDING } from './tokens.js'
import { WebhookRegistry } from './webhook-registry.service.js'
import { countByState, findFailingWebhooks, toWebhookStatus, type WebhookStatus } from './webhook-status.js'

/** Reports the state of webhooks and forwarding to the status endpoint, the health checks, and the metrics. */
@Injectable()
export class DeliveryStatusService {
  constructor(
    private readonly registry: WebhookRegistry,
    @Inject(FORWARDING) private readonly forwarding: CallbackForwarder,
  ) {}

  async webhookStatuses(): Promise<readonly WebhookStatus[]> {
    const webhooks = await this.registry.listAllWithLag()
    return webhooks.map(toWebhookStatus)
  }

  /** Returns the `deliveries` field of `GET /v1/status`. */
  async webhookSummary() {
    const webhooks = await this.webhookStatuses()
    const pausedByService = webhooks.filter(({ isPausedByService }) => isPausedByService).map(({ name }) => name)
    return { ...countByState(webhooks), notTaken: findFailingWebhooks(webhooks), pausedByService }
  }

  /** Returns the `forwards` field of `GET /v1/status`. */
  async forwardSummary(): Promise<{ backends: number; behind: number }> {
    const backends = await this.forwarding.measureLag()
    const delayedBackends = backends.filter(({ seconds }) => seconds > maxForwardDelaySeconds)
    return { backends: backends.length, behind: delayedBackends.length }
  }
}
