import { Controller, Get, Param, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { Deadline } from '#async'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { MinPositionDto } from '../common/dto/read.dto.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { QueryDeadline } from '../common/query-deadline.js'
import { ListOperationsDto } from './dto/list-operations.dto.js'
import { OperationListSender } from './operation-list-sender.js'
import type { PresentedOperation } from './operation.presenter.js'
import { GetOperationQuery } from './queries/get-operation.handler.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/operations')
export class OperationsController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly operationList: OperationListSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List operations, newest first',
    description: 'Lists the commands that were sent through this service. `from` and `to` select by `requestedAt`.',
  })
  listOperations(@Query() options: ListOperationsDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.operationList.send(options, request, reply)
  }

  @Get(':operationId')
  @ApiOperation({ summary: 'Get an operation and its outcome' })
  async getOperation(
    @Param('operationId') operationId: string,
    @Query() _options: MinPositionDto,
    @QueryDeadline() deadline: Deadline,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PresentedOperation> {
    const operation = unwrapOrThrow(await this.queryBus.execute(new GetOperationQuery(operationId, deadline)))
    void reply.header('Ledger-Position', operation.position)
    return operation
  }
}
