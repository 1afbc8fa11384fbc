import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../../common/streaming/download-sender.js'
import { nameCsvFile } from '../../common/streaming/file-name.js'
import { ListOwnerChangesDto } from './list-owner-changes.dto.js'
import { ExportOwnerChangesQuery } from './export-owner-changes.handler.js'
import { ListOwnerChangesQuery } from './list-owner-changes.handler.js'

// Generated clients have a class for each tag, so a released tag must stay.
@ApiTags('OwnerChanges')
@Controller('v1')
export class OwnerChangesController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  @Get('owner-changes')
  @ApiTags('queries')
  @RequireScopes('rooms:read')
  @ApiOperation({
    summary: 'List owner changes across rooms',
    description:
      'Lists the items of all owner trails, except the first owner of each broadcast. It includes changes that no callback reported, and a late callback corrects it.',
  })
  async listOwnerChanges(
    @Query() query: ListOwnerChangesDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    if (query.format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportOwnerChangesQuery(query)))
      return this.downloadSender.send(request, reply, lines, attachmentHeaders(nameCsvFile('owner-changes', query)))
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new ListOwnerChangesQuery(query))))
  }

  @Get('audit/owner-changes')
  @ApiTags('audit')
  @RequireScopes('audit:read')
  @ApiOperation({
    summary: 'List owner changes across rooms, and record the request in the access log',
    description: 'The same list as `GET /v1/owner-changes`.',
  })
  listAuditOwnerChanges(
    @Query() query: ListOwnerChangesDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.listOwnerChanges(query, request, reply)
  }
}
