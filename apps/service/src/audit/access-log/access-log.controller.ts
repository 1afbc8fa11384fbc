import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../../common/streaming/download-sender.js'
import { ListAccessLogDto } from './list-accesses.dto.js'
import { ExportAccessLogQuery } from './export-accesses.handler.js'
import { ListAccessLogQuery } from './list-accesses.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/access-log')
export class AccessLogController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List audit and admin requests, denied writes, downloads of broadcasts, and changes of API keys, newest first',
    description:
      'Reads are logged before the response is sent, and writes are logged before they take effect. At most 20,000 entries are scanned per page, so a page may be short or empty even if more results exist. Continue until `nextCursor` is null.',
  })
  async listAccesses(@Query() query: ListAccessLogDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    const { format, bom, ids, limit, cursor, ...filter } = query
    if (format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportAccessLogQuery(filter, limit, cursor, { bom, ids })))
      await this.downloadSender.send(request, reply, lines, attachmentHeaders('room-ledger-access-log.csv'))
      return
    }
    const page = unwrapOrThrow(await this.queryBus.execute(new ListAccessLogQuery(filter, limit, cursor)))
    void reply.send(page)
  }
}
