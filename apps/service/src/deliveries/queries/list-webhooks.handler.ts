import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { isRefusal, type Page } from '#ledger'
import type { Requester } from '#platform'
import type { InMemoryPageDto } from '../../common/dto/short-list.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { WebhookView } from '../present-webhook.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class ListWebhooksQuery extends Query<Page<WebhookView> | ApiErrorResult> {
  constructor(
    readonly params: InMemoryPageDto,
    readonly requester: Requester,
  ) {
    super()
  }
}

@QueryHandler(ListWebhooksQuery)
export class ListWebhooksHandler implements IQueryHandler<ListWebhooksQuery> {
  constructor(private readonly registry: WebhookRegistry) {}

  async execute({ params, requester }: ListWebhooksQuery): Promise<Page<WebhookView> | ApiErrorResult> {
    const page = await this.registry.listAccessible(params, requester)
    if (isRefusal(page)) {
      return page
    }
    const keyStatus = await this.registry.readKeyStatus()
    const items: WebhookView[] = []
    for (const { name } of page.items) {
      // The webhook may have been deleted since the list was read.
      const webhook = await this.registry.find(name)
      if (webhook) {
        items.push(await this.registry.describe(webhook, keyStatus))
      }
    }
    return { items, nextCursor: page.nextCursor }
  }
}
