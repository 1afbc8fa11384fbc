import { Controller, Get, Headers, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { AllowKeyInQuery, RequireScopes, type AuthenticatedRequest } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { createDisconnectSignal } from './disconnect-signal.js'
import { ListEventsDto } from './dto/list-events.dto.js'
import { StreamEventsDto } from './dto/stream-events.dto.js'
import { EventStreamSender } from './event-stream-sender.js'
import { sendEventsPage } from './events-page.js'
import { ListEventsQuery } from './queries/list-events.handler.js'
import { StreamEventsQuery } from './queries/stream-events.handler.js'

@ApiTags('feed')
@RequireScopes('events:read')
@Controller('v1/events')
export class FeedController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly streams: EventStreamSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List events as CloudEvents, in recorded order',
    description: 'Continue from `cursor` even if `events` is empty, because the cursor may have advanced past filtered-out events.',
  })
  async listEvents(@Query() params: ListEventsDto, @Res() reply: FastifyReply): Promise<void> {
    const page = unwrapOrThrow(await this.queryBus.execute(new ListEventsQuery(params, createDisconnectSignal(reply))))
    sendEventsPage(reply, page, { includesHasMore: params.include === 'hasMore' })
  }

  @AllowKeyInQuery()
  @Get('stream')
  @ApiOperation({
    summary: 'Stream events as they are recorded',
    description: 'The `Last-Event-ID` header and the `lastEventId` parameter take precedence over `after`.',
  })
  async streamEvents(
    @Query() params: StreamEventsDto,
    @Headers('last-event-id') lastEventIdHeader: string | undefined,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const stream = unwrapOrThrow(await this.queryBus.execute(new StreamEventsQuery(params, lastEventIdHeader)))
    await this.streams.send(request, reply, stream)
  }
}
