import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { RequireScopes, RouteFlags, type AuthenticatedRequest } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../common/streaming/download-sender.js'
import { nameCsvFile } from '../common/streaming/file-name.js'
import { BroadcastListSender } from './broadcast-list-sender.js'
import { GetBroadcastSeriesDto } from './dto/get-broadcast-series.dto.js'
import { ListBroadcastsDto } from './dto/list-broadcasts.dto.js'
import { SummarizeBroadcastsDto } from './dto/summarize-broadcasts.dto.js'
import { GetBroadcastSeriesQuery, type BroadcastSeries } from './queries/get-broadcast-series.handler.js'
import { SummarizeBroadcastsQuery } from './queries/summarize-broadcasts.handler.js'
import { summaryToCsv } from './summary-csv.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@RouteFlags({ repeatable: ['roomId', 'owner'], recordsCsv: true })
@Controller('v1/broadcasts')
export class BroadcastsController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloads: DownloadSender,
    private readonly broadcastList: BroadcastListSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List broadcasts with their duration, time on air, owners, and audience statistics',
    description:
      '`seconds` is the time that the room was open, which can be longer than anyone was on air. It is null while a broadcast is live, and if its start or end is known only within bounds.',
  })
  listBroadcasts(@Query() options: ListBroadcastsDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.broadcastList.send(options, request, reply)
  }

  @Get('summary')
  @ApiOperation({
    summary: 'Summarize broadcasts by owner, day, room, owner and day, ending, or category',
    description:
      "The time that a room was open is split across the days it spans and the accounts that owned the room. The vendor's audience statistics are attributed to the day the broadcast ended and to the account that owned the room the longest.",
  })
  async sumBroadcasts(
    @Query() { format, bom, ids, ...selection }: SummarizeBroadcastsDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const options = { ...selection, gaps: this.broadcastList.listNotableGaps() }
    if (format === 'csv') {
      const { items } = unwrapOrThrow(
        await this.queryBus.execute(new SummarizeBroadcastsQuery({ ...options, limit: options.limit ?? Infinity })),
      )
      const lines = summaryToCsv(items, options.by ?? 'owner', { bom, ids })
      const subject = options.by === undefined ? 'broadcast-summary' : `broadcast-summary_by-${options.by}`
      return this.downloads.send(request, reply, lines, attachmentHeaders(nameCsvFile(subject, options)))
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new SummarizeBroadcastsQuery(options))))
  }

  @Get('series')
  @ApiOperation({
    summary: 'Get the numbers of open rooms and of owner changes over time',
    description:
      'A broadcast counts for the period that its `secondsAtLeast` covers. `seconds` adds up to the summary for the same range and filters.',
  })
  async getBroadcastSeries(@Query() options: GetBroadcastSeriesDto): Promise<BroadcastSeries> {
    return unwrapOrThrow(await this.queryBus.execute(new GetBroadcastSeriesQuery(options)))
  }
}
