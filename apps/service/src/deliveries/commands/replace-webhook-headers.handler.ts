import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { getWebhookSettings, toCustomHeaders } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class ReplaceWebhookHeadersCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly headers: Readonly<Record<string, string>>,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(ReplaceWebhookHeadersCommand)
export class ReplaceWebhookHeadersHandler implements ICommandHandler<ReplaceWebhookHeadersCommand> {
  constructor(
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({ name, headers, requester, recordWrite }: ReplaceWebhookHeadersCommand): Promise<ApiErrorResult | undefined> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    await recordWrite()
    // If a move to another origin overtakes this request, the headers still name the origin that they were meant for.
    const { url } = getWebhookSettings(webhook.registration)
    await this.registry.replaceHeaders(name, toCustomHeaders(headers, url), requester)
    await this.webhooks.syncNow()
    return undefined
  }
}
