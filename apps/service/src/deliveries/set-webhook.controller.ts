import { Body, Controller, Put, Res } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { NameParam } from '../feed/name-param.js'
import { SetWebhookCommand } from './commands/set-webhook.handler.js'
import { SetWebhookDto } from './dto/set-webhook.dto.js'
import { GetWebhookQuery } from './queries/get-webhook.handler.js'

/**
 * Creates outgoing webhooks. This route is separate from `OutgoingWebhooksController` because it requires the `events:read` scope, even
 * from administrators. A webhook exposes events, so its creator must have permission to read them.
 */
@ApiTags('webhooks')
@RequireScopes('events:read')
@Controller('v1/webhooks')
export class SetWebhookController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
  ) {}

  @Put(':name')
  @ApiOperation({
    summary: 'Create a webhook',
    description:
      'Returns 201 for a new webhook, with its `secret`, which is never returned again. If the webhook exists, nothing changes: the response is 200 if the settings are the same, and 409 if they differ. Events are sent as `application/cloudevents+json`, which `express.json()` does not parse by default.',
  })
  async setWebhook(
    @NameParam('webhook') name: string,
    @Body() body: SetWebhookDto,
    @CurrentRequester() requester: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const { isNew, secret } = unwrapOrThrow(await this.commandBus.execute(new SetWebhookCommand(name, body, requester)))
    if (isNew) {
      void reply.status(201).header('Location', `/v1/webhooks/${name}`)
    }
    const webhook = unwrapOrThrow(await this.queryBus.execute(new GetWebhookQuery(name, requester)))
    return { ...webhook, ...(secret !== undefined && { secret }) }
  }
}
