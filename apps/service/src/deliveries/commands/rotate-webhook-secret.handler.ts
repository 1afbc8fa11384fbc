import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { generateWebhookSecret, validateWebhookSecret, getWebhookSettings, getActiveSecrets } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { WEBHOOKS, type Webhooks } from '../tokens.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

/** How long the previous secret stays valid. */
const gracePeriodMs = 24 * 3_600_000
/** Limits the number of valid secrets, because each delivery is signed with all of them. */
const maxValidSecrets = 5

export class RotateWebhookSecretCommand extends Command<{ readonly secret: string } | ApiErrorResult> {
  constructor(
    readonly name: string,
    /** The new secret. If undefined, one is generated. */
    readonly requestedSecret: string | undefined,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(RotateWebhookSecretCommand)
export class RotateWebhookSecretHandler implements ICommandHandler<RotateWebhookSecretCommand> {
  constructor(
    private readonly registry: WebhookRegistry,
    @Inject(WEBHOOKS) private readonly webhooks: Webhooks,
  ) {}

  async execute({
    name,
    requestedSecret,
    requester,
    recordWrite,
  }: RotateWebhookSecretCommand): Promise<{ readonly secret: string } | ApiErrorResult> {
    const secret = requestedSecret ?? generateWebhookSecret()
    const secretError = validateWebhookSecret(secret)
    if (secretError) {
      return { refused: 'bad-field', field: 'secret', message: secretError }
    }
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    await recordWrite()

    const now = Date.now()
    const gracePeriodEnd = new Date(now + gracePeriodMs).toISOString()
    const oldSecrets = getActiveSecrets(getWebhookSettings(webhook.registration), now).map((old) => ({
      ...old,
      until: old.until ?? gracePeriodEnd,
    }))
    const secrets = [{ secret, until: null }, ...oldSecrets].slice(0, maxValidSecrets)
    await this.registry.replaceSecrets(name, secrets, requester)
    await this.webhooks.syncNow()
    return { secret }
  }
}
