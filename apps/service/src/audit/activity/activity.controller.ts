import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../../common/streaming/download-sender.js'
import { nameCsvFile } from '../../common/streaming/file-name.js'
import { ListActivityDto } from './list-activity.dto.js'
import { ExportActivityQuery } from './export-activity.handler.js'
import { ListActivityQuery } from './list-activity.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/activity')
export class ActivityController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List what one person did to rooms and webhooks, newest first',
    description:
      'A command appears once, as its request, even if it was rejected. A write to a webhook, and any denied write (403), appears as its entry in the access log. Other audit and administration requests are only in the access log.',
  })
  async listActivity(@Query() query: ListActivityDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    if (query.format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportActivityQuery(query)))
      return this.downloadSender.send(request, reply, lines, attachmentHeaders(nameCsvFile('activity', query)))
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new ListActivityQuery(query))))
  }
}
