import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { RequireScopes, RouteFlags, type AuthenticatedRequest } from '#platform'
import { BroadcastListSender } from './broadcast-list-sender.js'
import { ListBroadcastsDto } from './dto/list-broadcasts.dto.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@RouteFlags({ repeatable: ['roomId', 'owner'] })
@Controller('v1/audit/broadcasts')
export class AuditBroadcastsController {
  constructor(private readonly broadcastList: BroadcastListSender) {}

  @Get()
  @ApiOperation({
    summary: 'List broadcasts with who ended them, and record the request in the access log',
    description:
      "The same list as `GET /v1/broadcasts?include=requester`. With `owner` and `takedown=true`, it has every takedown of a host's rooms.",
  })
  listAuditBroadcasts(
    @Query() options: ListBroadcastsDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.broadcastList.send({ ...options, include: [...(options.include ?? []), 'requester'] }, request, reply)
  }
}
