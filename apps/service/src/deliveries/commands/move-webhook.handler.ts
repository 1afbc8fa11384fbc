import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester, Settings } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { SETTINGS } from '../../infrastructure/tokens.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { validateWebhookUrl } from '../validate-webhook-url.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class MoveWebhookCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly url: string,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(MoveWebhookCommand)
export class MoveWebhookHandler implements ICommandHandler<MoveWebhookCommand> {
  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({ name, url, requester, recordWrite }: MoveWebhookCommand): Promise<ApiErrorResult | undefined> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    const urlRefusal = validateWebhookUrl(url, this.settings.deliveryAllow)
    if (urlRefusal) {
      return urlRefusal
    }
    await recordWrite()
    await this.registry.move(name, url, requester)
    await this.webhooks.syncNow()
    return undefined
  }
}
