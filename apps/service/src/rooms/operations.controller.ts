import { Controller, Get, Param, Query, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { Deadline } from '#async'
import { RequireScopes } from '#platform'
import { MinPositionDto } from '../common/dto/read.dto.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { QueryDeadline } from '../common/query-deadline.js'
import { ListOperationsDto } from './dto/list-operations.dto.js'
import type { PresentedOperation } from './operation.presenter.js'
import { GetOperationQuery } from './queries/get-operation.handler.js'
import { ListOperationsQuery, type OperationsPage } from './queries/list-operations.handler.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/operations')
export class OperationsController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @ApiOperation({ summary: 'List operations, newest first' })
  async listOperations(@Query() options: ListOperationsDto): Promise<OperationsPage> {
    return unwrapOrThrow(await this.queryBus.execute(new ListOperationsQuery(options)))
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
