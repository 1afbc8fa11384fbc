import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../../common/streaming/download-sender.js'
import { ExportEventsDto } from './export-events.dto.js'
import { ExportEventsQuery } from './export-events.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/export')
export class ExportController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Export events with their proofs, as NDJSON or CSV',
    description: '`room-ledger verify` checks an export without the service. An NDJSON file that lacks its closing line is incomplete.',
  })
  async exportEvents(@Query() query: ExportEventsDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    const { size, lines } = unwrapOrThrow(await this.queryBus.execute(new ExportEventsQuery(query)))
    const fileName = `room-ledger-${size}.${query.format ?? 'ndjson'}`
    await this.downloadSender.send(request, reply, lines, attachmentHeaders(fileName))
  }
}
