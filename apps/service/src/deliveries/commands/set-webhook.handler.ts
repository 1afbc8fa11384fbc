import { isDeepStrictEqual } from 'node:util'
import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { Feed, ConsumerRegistration } from '#feed'
import { generateWebhookSecret, validateWebhookSecret, getHeadersFor, getWebhookSettings, toCustomHeaders } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester, Settings } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { resolveCursor } from '../../feed/resolve-cursor.js'
import { FEED } from '../../feed/tokens.js'
import { SETTINGS } from '../../infrastructure/tokens.js'
import type { SetWebhookDto } from '../dto/set-webhook.dto.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { validateWebhookUrl } from '../validate-webhook-url.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

interface SetWebhookResult {
  readonly isNew: boolean
  /** Present only for a new webhook. The API never returns this secret again. */
  readonly secret?: string
}

export class SetWebhookCommand extends Command<SetWebhookResult | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly webhook: SetWebhookDto,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(SetWebhookCommand)
export class SetWebhookHandler implements ICommandHandler<SetWebhookCommand> {
  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(FEED) private readonly feed: Feed,
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({ name, webhook, requester, recordWrite }: SetWebhookCommand): Promise<SetWebhookResult | ApiErrorResult> {
    const { url, roomId, batch, from, types, secret = generateWebhookSecret() } = webhook
    const urlRefusal = validateWebhookUrl(url, this.settings.deliveryAllow)
    if (urlRefusal) {
      return urlRefusal
    }
    const secretError = validateWebhookSecret(secret)
    if (secretError) {
      return { refused: 'bad-field', field: 'secret', message: secretError }
    }
    const start = await resolveCursor(this.feed, from, 'from')
    if (isRefusal(start)) {
      return start
    }
    // A request for an existing webhook changes nothing, and is logged with its status.
    if (!(await this.registry.find(name))) {
      await recordWrite()
    }

    const target = { url, ...(roomId !== undefined && { roomId }), ...(batch !== undefined && { batch }) }
    const headers = webhook.headers && toCustomHeaders(webhook.headers, url)
    const push = { secrets: [{ secret, until: null }], ...(headers && { headers }), state: 'active' }
    const hasConflict = (existing: ConsumerRegistration): boolean => {
      const current = getWebhookSettings(existing)
      const hasOtherSecret = webhook.secret !== undefined && current.secrets[0]?.secret !== secret
      const hasOtherHeaders = headers !== undefined && !isDeepStrictEqual(headers.list, getHeadersFor(current))
      return hasOtherSecret || hasOtherHeaders
    }
    const outcome = await this.registry.register({ name, from, cursor: start.cursor, types, target, push }, requester, hasConflict)
    if (isRefusal(outcome)) {
      return outcome
    }
    await this.webhooks.syncNow()
    return outcome === 'new' ? { isNew: true, secret } : { isNew: false }
  }
}
