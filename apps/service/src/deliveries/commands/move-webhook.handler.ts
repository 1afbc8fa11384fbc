import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { getHeadersFor, getWebhookSettings, toCustomHeaders } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester, Settings } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { SETTINGS } from '../../infrastructure/tokens.js'
import type { MoveWebhookDto } from '../dto/move-webhook.dto.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { validateWebhookUrl } from '../validate-webhook-url.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class MoveWebhookCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly target: MoveWebhookDto,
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

  async execute({ name, target: { url, headers }, requester, recordWrite }: MoveWebhookCommand): Promise<ApiErrorResult | undefined> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    const urlRefusal = validateWebhookUrl(url, this.settings.deliveryAllow)
    if (urlRefusal) {
      return urlRefusal
    }
    const current = getWebhookSettings(webhook.registration)
    const hasHeaders = getHeadersFor(current).length > 0
    if (headers === undefined && hasHeaders && new URL(url).origin !== current.headers?.origin) {
      return { refused: 'headers-required' }
    }
    await recordWrite()
    // Headers that an older release's move has left behind must not come back when the webhook returns to their origin.
    const hasStaleHeaders = !hasHeaders && current.headers !== undefined
    const newHeaders = headers ?? (hasStaleHeaders ? {} : undefined)
    await this.registry.move(name, url, newHeaders && toCustomHeaders(newHeaders, url), requester)
    await this.webhooks.syncNow()
    return undefined
  }
}
