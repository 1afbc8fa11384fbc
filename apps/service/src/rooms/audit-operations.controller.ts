import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { ListOperationsDto } from './dto/list-operations.dto.js'
import { OperationListSender } from './operation-list-sender.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/operations')
export class AuditOperationsController {
  constructor(private readonly operationList: OperationListSender) {}

  @Get()
  @ApiOperation({
    summary: 'List commands across rooms, and record the request in the access log',
    description: "The same list as `GET /v1/operations`. Another program's calls to the vendor are in the activity of its admin account.",
  })
  listAuditOperations(
    @Query() options: ListOperationsDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.operationList.send(options, request, reply)
  }
}
