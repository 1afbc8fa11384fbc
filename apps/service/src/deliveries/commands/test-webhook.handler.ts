import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { DeliveryAttempt } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class TestWebhookCommand extends Command<DeliveryAttempt | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(TestWebhookCommand)
export class TestWebhookHandler implements ICommandHandler<TestWebhookCommand> {
  constructor(
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({ name, requester, recordWrite }: TestWebhookCommand): Promise<DeliveryAttempt | ApiErrorResult> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    await recordWrite()
    return this.webhooks.sendTestEvent(webhook.registration)
  }
}
