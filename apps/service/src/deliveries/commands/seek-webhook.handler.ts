import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { Feed } from '#feed'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { resolveCursor } from '../../feed/resolve-cursor.js'
import { FEED } from '../../feed/tokens.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class SeekWebhookCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly to: string,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(SeekWebhookCommand)
export class SeekWebhookHandler implements ICommandHandler<SeekWebhookCommand> {
  constructor(
    @Inject(FEED) private readonly feed: Feed,
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({ name, to, requester, recordWrite }: SeekWebhookCommand): Promise<ApiErrorResult | undefined> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    const place = await resolveCursor(this.feed, to, 'to')
    if (isRefusal(place)) {
      return place
    }
    await recordWrite()
    await this.registry.seek(name, place)
    await this.webhooks.syncNow()
    return undefined
  }
}
