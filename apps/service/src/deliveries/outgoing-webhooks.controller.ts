import { Body, Controller, Delete, Get, HttpCode, Post, Query } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { DeliveryAttempt } from '#feed/deliveries'
import type { Page } from '#ledger'
import { CurrentRequester, RequireAnyScope, RouteFlags, WriteRecorder, type RecordWrite, type Requester } from '#platform'
import { defaultPageSize } from '../common/dto/read.dto.js'
import { InMemoryPageDto } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { EventCursorDto } from '../feed/dto/event-cursor.dto.js'
import { SeekDto } from '../feed/dto/seek.dto.js'
import { NameParam } from '../feed/name-param.js'
import { DeleteWebhookCommand } from './commands/delete-webhook.handler.js'
import { PauseWebhookCommand } from './commands/pause-webhook.handler.js'
import { ResumeWebhookCommand } from './commands/resume-webhook.handler.js'
import { RotateWebhookSecretCommand } from './commands/rotate-webhook-secret.handler.js'
import { SeekWebhookCommand } from './commands/seek-webhook.handler.js'
import { SkipEventCommand } from './commands/skip-event.handler.js'
import { TestWebhookCommand } from './commands/test-webhook.handler.js'
import { ListAttemptsDto } from './dto/list-attempts.dto.js'
import { RotateSecretDto } from './dto/rotate-secret.dto.js'
import type { WebhookView } from './present-webhook.js'
import { GetWebhookQuery } from './queries/get-webhook.handler.js'
import { ListWebhookAttemptsQuery } from './queries/list-webhook-attempts.handler.js'
import { ListWebhooksQuery } from './queries/list-webhooks.handler.js'

/**
 * Manages the webhooks that this service sends events to. The vendor's callbacks arrive in `VendorCallbackController` instead.
 * Each webhook belongs to the credential that created it, and administrators can manage all webhooks.
 */
@ApiTags('webhooks')
@RequireAnyScope('events:read', 'admin')
@RouteFlags({ recordsWrites: true })
@Controller('v1/webhooks')
export class OutgoingWebhooksController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
  ) {}

  @Get()
  @ApiOperation({
    summary: "List this credential's webhooks, sorted by name",
    description: 'With the `admin` scope, all webhooks are listed.',
  })
  async listWebhooks(@Query() params: InMemoryPageDto, @CurrentRequester() requester: Requester): Promise<Page<WebhookView>> {
    return unwrapOrThrow(await this.queryBus.execute(new ListWebhooksQuery(params, requester)))
  }

  @Get(':name')
  @ApiOperation({ summary: 'Get a webhook with its state, backlog, and recent attempts' })
  async getWebhook(@NameParam('webhook') name: string, @CurrentRequester() requester: Requester): Promise<WebhookView> {
    return unwrapOrThrow(await this.queryBus.execute(new GetWebhookQuery(name, requester)))
  }

  @Get(':name/attempts')
  @ApiOperation({ summary: 'List recent delivery attempts, newest first' })
  async listWebhookAttempts(
    @NameParam('webhook') name: string,
    @Query() { limit = defaultPageSize }: ListAttemptsDto,
    @CurrentRequester() requester: Requester,
  ) {
    const items = unwrapOrThrow(await this.queryBus.execute(new ListWebhookAttemptsQuery(name, limit, requester)))
    return { items, nextCursor: null }
  }

  @Post(':name/pause')
  @HttpCode(200)
  @ApiOperation({ summary: 'Pause a webhook', description: 'No event is lost. Deliveries continue when you resume the webhook.' })
  async pauseWebhook(
    @NameParam('webhook') name: string,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<WebhookView> {
    unwrapOrThrow(await this.commandBus.execute(new PauseWebhookCommand(name, requester, recordWrite)))
    return this.getWebhook(name, requester)
  }

  @Post(':name/resume')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Resume a paused or failed webhook',
    description: 'Pending events are retried immediately. Your credential takes the place of those in `removedKeys` and `absentUsers`.',
  })
  async resumeWebhook(
    @NameParam('webhook') name: string,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<WebhookView> {
    unwrapOrThrow(await this.commandBus.execute(new ResumeWebhookCommand(name, requester, recordWrite)))
    return this.getWebhook(name, requester)
  }

  @Post(':name/seek')
  @HttpCode(200)
  @ApiOperation({ summary: "Change a webhook's position in the event feed" })
  async seekWebhook(
    @NameParam('webhook') name: string,
    @Body() { to }: SeekDto,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<WebhookView> {
    unwrapOrThrow(await this.commandBus.execute(new SeekWebhookCommand(name, to, requester, recordWrite)))
    return this.getWebhook(name, requester)
  }

  @Post(':name/skip')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Skip an event that the receiver keeps rejecting',
    description: 'All earlier events of the same room are skipped too.',
  })
  async skipEvent(
    @NameParam('webhook') name: string,
    @Body() { cursor }: EventCursorDto,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<WebhookView> {
    unwrapOrThrow(await this.commandBus.execute(new SkipEventCommand(name, cursor, requester, recordWrite)))
    return this.getWebhook(name, requester)
  }

  @Post(':name/secret')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Rotate the signing secret',
    description: 'Only this response contains the new secret. The old secret stays valid for 24 hours.',
  })
  async renewWebhookSecret(
    @NameParam('webhook') name: string,
    @Body() { secret }: RotateSecretDto,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ) {
    return unwrapOrThrow(await this.commandBus.execute(new RotateWebhookSecretCommand(name, secret, requester, recordWrite)))
  }

  @Post(':name/test')
  @HttpCode(200)
  @ApiOperation({ summary: 'Send a `room-ledger.Test` event and return the result' })
  async testWebhook(
    @NameParam('webhook') name: string,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<DeliveryAttempt> {
    return unwrapOrThrow(await this.commandBus.execute(new TestWebhookCommand(name, requester, recordWrite)))
  }

  @Delete(':name')
  @HttpCode(204)
  @ApiOperation({
    summary: 'Delete a webhook',
    description:
      'Its undelivered events are dropped. If you reuse the name, the new webhook does not inherit the position of the deleted one.',
  })
  async deleteWebhook(
    @NameParam('webhook') name: string,
    @CurrentRequester() requester: Requester,
    @WriteRecorder() recordWrite: RecordWrite,
  ): Promise<void> {
    unwrapOrThrow(await this.commandBus.execute(new DeleteWebhookCommand(name, requester, recordWrite)))
  }
}
