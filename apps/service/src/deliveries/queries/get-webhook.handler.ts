import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { WebhookView } from '../present-webhook.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class GetWebhookQuery extends Query<WebhookView | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly requester: Requester,
  ) {
    super()
  }
}

@QueryHandler(GetWebhookQuery)
export class GetWebhookHandler implements IQueryHandler<GetWebhookQuery> {
  constructor(private readonly registry: WebhookRegistry) {}

  async execute({ name, requester }: GetWebhookQuery): Promise<WebhookView | ApiErrorResult> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    return this.registry.describe(webhook, await this.registry.readKeyStatus())
  }
}
