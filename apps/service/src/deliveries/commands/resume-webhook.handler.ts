import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

export class ResumeWebhookCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(ResumeWebhookCommand)
export class ResumeWebhookHandler implements ICommandHandler<ResumeWebhookCommand> {
  constructor(
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({ name, requester, recordWrite }: ResumeWebhookCommand): Promise<ApiErrorResult | undefined> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    await recordWrite()
    await this.registry.resume(name, requester)
    await this.webhooks.syncNow()
    return undefined
  }
}
