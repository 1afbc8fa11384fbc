import { Inject, Injectable } from '@nestjs/common'
import { LRUCache } from 'lru-cache'
import type { ConsumerStore } from '#feed'
import { renewWebhooksOfUser } from '#feed/deliveries'
import { hasScope, LOGGER, type Logger, type Requester } from '#platform'
import { WEBHOOK_CONSUMERS } from './tokens.js'

/** The scopes on which a webhook can depend. */
const webhookScopes = ['events:read', 'admin'] as const
const checkIntervalMs = 60_000

/** Keeps the webhooks of OIDC users from expiring while those users authenticate. */
@Injectable()
export class WebhookRenewer {
  private readonly checkedAtByUser = new LRUCache<string, number>({ max: 10_000 })

  constructor(
    @Inject(WEBHOOK_CONSUMERS) private readonly consumers: ConsumerStore,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Call this for each authorized request. It works in the background, so that no request waits for the store. */
  noteRequest(requester: Requester): void {
    const { kind, id } = requester
    if (kind !== 'oidc' || Date.now() - (this.checkedAtByUser.get(id) ?? 0) < checkIntervalMs) {
      return
    }
    const scopes = webhookScopes.filter((scope) => hasScope(requester, scope))
    if (scopes.length === 0) {
      return
    }
    this.checkedAtByUser.set(id, Date.now())
    renewWebhooksOfUser(this.consumers, id, scopes).catch((error: unknown) =>
      this.logger.warn({ context: 'webhooks', err: error }, "Could not renew a user's webhooks"),
    )
  }
}
