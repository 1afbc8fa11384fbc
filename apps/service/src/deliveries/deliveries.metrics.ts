import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import { getForwardingTargetName, type CallbackForwarder } from '#feed/deliveries'
import { registerCounter, type Settings } from '#platform'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'
import { SETTINGS } from '../infrastructure/tokens.js'
import { DeliveryStatusService } from './delivery-status.service.js'
import { FORWARDING } from './tokens.js'
import { countByState } from './webhook-status.js'

const forwardAttempts = registerCounter(
  'room_ledger_forwards_total',
  'Attempts to forward a callback, by result: taken (accepted), failed (will be retried), or lost (not recorded, so not retried)',
  ['target', 'result'],
)

const webhookAttempts = registerCounter(
  'room_ledger_webhook_attempts_total',
  'Webhook delivery attempts, by result: taken (accepted) or failed (will be retried)',
  ['webhook', 'result'],
)

export const recordForwardingAttempt = (target: string, result: string): void => forwardAttempts.inc({ target, result })

export const recordWebhookAttempt = (webhook: string, result: string): void => webhookAttempts.inc({ webhook, result })

const secondsSince = (time: string | undefined): number => (time === undefined ? 0 : Math.max(0, (Date.now() - Date.parse(time)) / 1000))

@Injectable()
export class DeliveriesMetrics implements OnModuleInit {
  constructor(
    private readonly status: DeliveryStatusService,
    @Inject(FORWARDING) private readonly forwarding: CallbackForwarder,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  onModuleInit(): void {
    // Prometheus sees a counter's first increment only if it has scraped the zero before.
    for (const url of this.settings.live.callbackForwardUrls) {
      forwardAttempts.inc({ target: getForwardingTargetName(url), result: 'lost' }, 0)
    }
    registerSingleLabelGauge(
      'room_ledger_webhooks',
      'Webhooks by state: active, failing (a delivery is being retried), paused, or failed (retries stopped after three days)',
      'state',
      async () => Object.entries(countByState(await this.status.webhookStatuses())),
    )
    registerSingleLabelGauge(
      'room_ledger_webhook_lag',
      'Number of undelivered events per webhook, capped at 10,000. Absent while the store is unavailable',
      'webhook',
      async () => {
        const webhooks = await this.status.webhookStatuses()
        return webhooks.map(({ name, lag }) => [name, lag])
      },
    )
    registerSingleLabelGauge(
      'room_ledger_webhook_waiting_seconds',
      'How long the oldest undelivered event of a webhook has waited, or 0 if there is none. Absent for a paused webhook',
      'webhook',
      async () => {
        const webhooks = await this.status.webhookStatuses()
        return webhooks.map(({ name, state, since }) => [name, state === 'paused' ? undefined : secondsSince(since)])
      },
    )
    registerSingleLabelGauge(
      'room_ledger_webhook_paused_by_service',
      '1 if the service paused the webhook: its receiver responded with 410, its credential lost access, or a restore lost decisions',
      'webhook',
      async () => {
        const webhooks = await this.status.webhookStatuses()
        return webhooks.map(({ name, isPausedByService }) => [name, Number(isPausedByService)])
      },
    )
    registerSingleLabelGauge(
      'room_ledger_webhook_expiring',
      '1 if the webhook will pause within 14 days, because an OIDC user on whom it depends no longer authenticates',
      'webhook',
      async () => {
        const webhooks = await this.status.webhookStatuses()
        return webhooks.map(({ name, isExpiring }) => [name, Number(isExpiring)])
      },
    )
    registerSingleLabelGauge(
      'room_ledger_forward_waiting_seconds',
      'How long the oldest pending callback has been waiting to be forwarded to a backend, or 0 if there is none. Absent while the store is unavailable',
      'target',
      async () => {
        const backends = await this.forwarding.measureLag()
        return backends.map(({ name, seconds }) => [name, seconds])
      },
    )
  }
}
