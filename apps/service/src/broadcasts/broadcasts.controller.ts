import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { invalidFieldProblem, RequireScopes, type AuthenticatedRequest } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../common/streaming/download-sender.js'
import { ListBroadcastsDto } from './dto/list-broadcasts.dto.js'
import { SummarizeBroadcastsDto } from './dto/summarize-broadcasts.dto.js'
import { ExportBroadcastsQuery } from './queries/export-broadcasts.handler.js'
import { ListBroadcastsQuery } from './queries/list-broadcasts.handler.js'
import { SummarizeBroadcastsQuery, type BroadcastSummary } from './queries/summarize-broadcasts.handler.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/broadcasts')
export class BroadcastsController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloads: DownloadSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List broadcasts with their duration, their owners, and audience statistics',
    description: '`seconds` is null while a broadcast is live, and if its start or end is known only within bounds.',
  })
  async listBroadcasts(
    @Query() { format, bom, ...options }: ListBroadcastsDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    if (format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportBroadcastsQuery(options, bom ?? false)))
      return this.downloads.send(request, reply, lines, attachmentHeaders('broadcasts.csv'))
    }
    if (bom !== undefined) {
      throw invalidFieldProblem('bom', 'can be used only with format=csv')
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new ListBroadcastsQuery(options))))
  }

  @Get('summary')
  @ApiOperation({
    summary: 'Summarize broadcasts by owner, day, or room',
    description:
      "A broadcast's duration is split across the days it spans and the accounts that owned the room. The vendor's audience statistics are attributed to the day the broadcast ended and to the account that owned the room the longest.",
  })
  async sumBroadcasts(@Query() options: SummarizeBroadcastsDto): Promise<BroadcastSummary> {
    return unwrapOrThrow(await this.queryBus.execute(new SummarizeBroadcastsQuery(options)))
  }
}
