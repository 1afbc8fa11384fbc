import { Body, Controller, HttpCode, Post, Put, Res } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { CurrentRequester, RequireScopes, RouteFlags, WriteRecorder, type RecordWrite, type Requester } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { NameParam } from '../feed/name-param.js'
import { MoveWebhookCommand } from './commands/move-webhook.handler.js'
import { ReplaceWebhookHeadersCommand } from './commands/replace-webhook-headers.handler.js'
import { SetWebhookCommand } from './commands/set-webhook.handler.js'
import { MoveWebhookDto } from './dto/move-webhook.dto.js'
import { ReplaceHeadersDto } from './dto/replace-headers.dto.js'
import { SetWebhookDto } from './dto/set-webhook.dto.js'
import type { WebhookView } from './present-webhook.js'
import { GetWebhookQuery } from './queries/get-webhook.handler.js'

/**
 * Sets the URLs and headers of outgoing webhooks. These routes are separate from `OutgoingWebhooksController` because they require the
 * `events:read` scope, even from administrators. A webhook exposes events, so a caller who chooses their receiver must be allowed to read them.
 */
@ApiTags('webhooks')
@RequireScopes('events:read')
@RouteFlags({ recordsWrites: true })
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
    @WriteRecorder() recordWrite: RecordWrite,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const { isNew, secret } = unwrapOrThrow(await this.commandBus.execute(new SetWebhookCommand(name, body, requester, recordWrite)))
    if (isNew) {
      void reply.status(201).header('Location', `/v1/webhooks/${name}`)
    }
    const webhook = unwrapOrThrow(await this.queryBus.execute(new GetWebhookQuery(name, requester)))
    return { ...webhook, ...(secret !== undefined && { secret }) }
  }

  @Post(':name/move')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Move a webhook to a new URL',
    description:
      'The webhook keeps its position, its undelivered events, and its secrets. Within one origin, it also keeps its headers. It is resumed, and pending events are retried immediately.',
  })
  async moveWebhook(
    @NameParam('webhook') name: string,
    @Body() body: MoveWebhookDto,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<WebhookView> {
    unwrapOrThrow(await this.commandBus.execute(new MoveWebhookCommand(name, body, requester, recordWrite)))
    return unwrapOrThrow(await this.queryBus.execute(new GetWebhookQuery(name, requester)))
  }

  @Post(':name/headers')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Replace the headers that a webhook sends',
    description: 'The webhook keeps its `state`. If it is active, pending events are retried immediately.',
  })
  async replaceWebhookHeaders(
    @NameParam('webhook') name: string,
    @Body() { headers }: ReplaceHeadersDto,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<WebhookView> {
    unwrapOrThrow(await this.commandBus.execute(new ReplaceWebhookHeadersCommand(name, headers, requester, recordWrite)))
    return unwrapOrThrow(await this.queryBus.execute(new GetWebhookQuery(name, requester)))
  }
}
