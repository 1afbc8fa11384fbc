import { Body, Controller, Delete, Get, HttpCode, Post, Put, Query, Res } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { Page } from '#ledger'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { InMemoryPageDto } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { AcknowledgeEventsCommand } from './commands/acknowledge-events.handler.js'
import { DeleteConsumerCommand } from './commands/delete-consumer.handler.js'
import { RegisterConsumerCommand } from './commands/register-consumer.handler.js'
import { SeekConsumerCommand } from './commands/seek-consumer.handler.js'
import type { ConsumerPosition } from './consumer.service.js'
import { createDisconnectSignal } from './disconnect-signal.js'
import { EventCursorDto } from './dto/event-cursor.dto.js'
import { PollDto } from './dto/poll.dto.js'
import { RegisterConsumerDto } from './dto/register-consumer.dto.js'
import { SeekDto } from './dto/seek.dto.js'
import { sendEventsPage } from './events-page.js'
import { NameParam } from './name-param.js'
import type { PresentedConsumer } from './present-consumer.js'
import { GetConsumerQuery } from './queries/get-consumer.handler.js'
import { ListConsumersQuery } from './queries/list-consumers.handler.js'
import { ReadConsumerEventsQuery } from './queries/read-consumer-events.handler.js'

/** Manages consumers: feed clients whose read position is stored by the service. Each belongs to the credential that registered it. */
@ApiTags('feed')
@RequireScopes('events:read')
@Controller('v1/consumers')
export class ConsumersController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
  ) {}

  @Get()
  @ApiOperation({
    summary: "List this credential's consumers and their lag, sorted by name",
    description:
      'With the `admin` scope, the consumers of all credentials are listed. `lag` is exact for consumers near the end of the feed. If `lagIsAtLeast` is set, `lag` is a lower bound.',
  })
  async listConsumers(@Query() params: InMemoryPageDto, @CurrentRequester() requester: Requester): Promise<Page<PresentedConsumer>> {
    return unwrapOrThrow(await this.queryBus.execute(new ListConsumersQuery(params, requester)))
  }

  @Put(':name')
  @ApiOperation({
    summary: 'Register a consumer',
    description:
      'Returns 201 for a new consumer. If the consumer exists, nothing changes: the response is 200 if the settings are the same, and 409 if they differ.',
  })
  async registerConsumer(
    @NameParam('consumer') name: string,
    @Body() { from, types }: RegisterConsumerDto,
    @CurrentRequester() requester: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PresentedConsumer> {
    const outcome = unwrapOrThrow(await this.commandBus.execute(new RegisterConsumerCommand(name, from, types, requester)))
    if (outcome === 'new') {
      void reply.status(201).header('Location', `/v1/consumers/${name}`)
    }
    return this.getConsumer(name, requester)
  }

  @Get(':name')
  @ApiOperation({
    summary: 'Get a consumer with its position and lag',
    description:
      '`position` is the last acknowledged cursor, and `delivered` is the last cursor sent to the consumer. `lag` counts the events of its types after `position`, up to 10,000. If `lagIsAtLeast` is set, there may be more. `oldestWaiting` is when the first of those events was recorded.',
  })
  async getConsumer(@NameParam('consumer') name: string, @CurrentRequester() requester: Requester): Promise<PresentedConsumer> {
    return unwrapOrThrow(await this.queryBus.execute(new GetConsumerQuery(name, requester)))
  }

  @Get(':name/events')
  @ApiOperation({
    summary: 'Read unacknowledged events as CloudEvents, in recorded order',
    description: "The same events are returned until you acknowledge the page's `cursor`. Acknowledge it even if `events` is empty.",
  })
  async readConsumerEvents(
    @NameParam('consumer') name: string,
    @Query() params: PollDto,
    @CurrentRequester() requester: Requester,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const query = new ReadConsumerEventsQuery(name, params, requester, createDisconnectSignal(reply))
    sendEventsPage(reply, unwrapOrThrow(await this.queryBus.execute(query)))
  }

  @Post(':name/ack')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Acknowledge events up to a cursor',
    description: 'Repeating the request changes nothing. The position moves only forward, and never past the last delivered event.',
  })
  async acknowledgeEvents(
    @NameParam('consumer') name: string,
    @Body() { cursor }: EventCursorDto,
    @CurrentRequester() requester: Requester,
  ): Promise<ConsumerPosition> {
    return unwrapOrThrow(await this.commandBus.execute(new AcknowledgeEventsCommand(name, cursor, requester)))
  }

  @Post(':name/seek')
  @HttpCode(200)
  @ApiOperation({
    summary: "Change a consumer's position in the event feed",
    description:
      'Events after the new position are delivered again. If you acknowledge an event that was delivered before the position changed, the response is 409.',
  })
  async seekConsumer(
    @NameParam('consumer') name: string,
    @Body() { to }: SeekDto,
    @CurrentRequester() requester: Requester,
  ): Promise<ConsumerPosition> {
    return unwrapOrThrow(await this.commandBus.execute(new SeekConsumerCommand(name, to, requester)))
  }

  @Delete(':name')
  @HttpCode(204)
  @ApiOperation({
    summary: 'Delete a consumer',
    description: 'If you reuse the name, the new consumer does not inherit the position of the deleted one.',
  })
  async deleteConsumer(@NameParam('consumer') name: string, @CurrentRequester() requester: Requester): Promise<void> {
    unwrapOrThrow(await this.commandBus.execute(new DeleteConsumerCommand(name, requester)))
  }
}
