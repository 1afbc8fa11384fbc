import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { DeliveryAttempt } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class ListWebhookAttemptsQuery extends Query<readonly DeliveryAttempt[] | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly limit: number,
    readonly requester: Requester,
  ) {
    super()
  }
}

@QueryHandler(ListWebhookAttemptsQuery)
export class ListWebhookAttemptsHandler implements IQueryHandler<ListWebhookAttemptsQuery> {
  constructor(private readonly registry: WebhookRegistry) {}

  async execute({ name, limit, requester }: ListWebhookAttemptsQuery): Promise<readonly DeliveryAttempt[] | ApiErrorResult> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    return this.registry.listAttempts(webhook.registration, limit)
  }
}
