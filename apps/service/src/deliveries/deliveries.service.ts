import { Inject, Injectable } from '@nestjs/common'
import { withTimeout } from '#async'
import type { CallbackForwarder, StartHistory } from '#feed/deliveries'
import { FORWARDING, WEBHOOK_HTTP_CLIENT, WEBHOOKS, type WebhookHttpClient, type Webhooks } from './tokens.js'

const forwardingCatchUpTimeoutMs = 1_000

/** The single place that starts, stops, and pauses webhook deliveries and callback forwarding. */
@Injectable()
export class DeliveriesService {
  private hasPausedLanes = false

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
  registerForwardTargets(history: StartHistory): Promise<void> {
    return this.forwarding.register(history)
  }

  start(): void {
    this.webhooks.start()
    this.forwarding.start()
  }

  /** Webhooks depend on the logged API keys. If they did not wait for a change, a removed key would get the backlog of a store outage. */
  pauseWebhooksUntil(keysLogged: Promise<unknown>): void {
    void this.webhooks.pauseUntil(keysLogged)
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

  /** Pauses the rooms that an erasure renames, and leaves the others running. Disposing of the result restarts all deliveries. */
  pauseLanes(isAffected: (lane: string) => boolean): AsyncDisposable {
    const setFilter = (filter?: typeof isAffected): void => {
      this.hasPausedLanes = filter !== undefined
      this.webhooks.pauseLanes(filter)
      this.forwarding.pauseLanes(filter)
    }
    setFilter(isAffected)
    return { [Symbol.asyncDispose]: () => this.withDeliveriesPaused(async () => setFilter()) }
  }

  /** Discards the events and the progress that were read before a rewrite. A local erasure does that when its lanes resume. */
  async reload(): Promise<void> {
    if (!this.hasPausedLanes) {
      await this.withDeliveriesPaused(async () => undefined)
    }
  }

  /**
   * Runs the task with all deliveries paused. Delivery progress is reloaded afterward, because an erasure may have changed room IDs.
   * If calls overlap, deliveries resume after the last task.
   */
  withDeliveriesPaused(task: () => Promise<void>): Promise<void> {
    return this.webhooks.pauseDuring(() => this.forwarding.pauseDuring(task))
  }
}
