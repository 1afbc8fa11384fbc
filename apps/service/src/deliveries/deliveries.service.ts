import { Inject, Injectable } from '@nestjs/common'
import type { CallbackForwarder } from '#feed/deliveries'
import { withTimeout } from '#platform'
import { FORWARDING, WEBHOOK_HTTP_CLIENT, WEBHOOKS, type WebhookHttpClient, type Webhooks } from './tokens.js'

const forwardingCatchUpTimeoutMs = 1_000

/** The single place that starts, stops, and pauses webhook deliveries and callback forwarding. */
@Injectable()
export class DeliveriesService {
  constructor(
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
    @Inject(WEBHOOK_HTTP_CLIENT) private readonly httpClient: WebhookHttpClient,
    @Inject(FORWARDING) private readonly forwarding: CallbackForwarder,
  ) {}

  /**
   * Registers the backends in `LIVE_CALLBACK_FORWARD_URL`. A new backend starts at the end of the log, so call this before the service
   * accepts callbacks.
   * @throws StoreUnavailableError
   */
  registerForwardTargets(): Promise<void> {
    return this.forwarding.register()
  }

  start(): void {
    this.webhooks.start()
    this.forwarding.start()
  }

  /** Stops webhook deliveries and closes their connections. */
  async stopWebhooks(): Promise<void> {
    await this.httpClient.closeAfter(this.webhooks.stop())
  }

  /** Waits briefly for the stored callbacks to be forwarded, and stops forwarding. The rest are forwarded after the next startup. */
  async stopForwarding(): Promise<void> {
    await withTimeout(forwardingCatchUpTimeoutMs, () => this.forwarding.catchUp()).catch(() => undefined)
    await this.forwarding.stop()
  }

  /**
   * Runs the task with all deliveries paused. Delivery progress is reloaded afterward, because an erasure may have changed room IDs.
   * If calls overlap, deliveries resume after the last task.
   */
  withDeliveriesPaused(task: () => Promise<void>): Promise<void> {
    return this.webhooks.pauseDuring(() => this.forwarding.pauseDuring(task))
  }
}
