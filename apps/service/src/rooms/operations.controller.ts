import { Controller, Get, Param, Query, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { RequireScopes } from '#platform'
import { FreshQuery } from '../http/fields.js'
import { orProblem } from '../http/refusals.js'
import { FindOperation, ListOperations, OperationsQuery } from './operations.js'
import { ListOwnerships, PageAsOfQuery } from './owners.js'
import { Search, SearchQuery } from './search.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1')
export class OperationsController {
  constructor(private readonly queries: QueryBus) {}

  @Get('search')
  @ApiOperation({
    summary: 'Rooms, accounts and operations by what somebody remembers of them',
    description: 'Made for suggestions while typing. What the text names exactly comes first, then rooms that are active.',
  })
  async search(@Query() query: SearchQuery) {
    return this.queries.execute(new Search(query))
  }

  @Get('operations')
  @ApiOperation({ summary: 'Operations, newest first' })
  async listOperations(@Query() query: OperationsQuery) {
    return orProblem(await this.queries.execute(new ListOperations(query)))
  }

  @Get('operations/:operationId')
  @ApiOperation({ summary: 'An operation and what became of it' })
  async getOperation(
    @Param('operationId') operationId: string,
    @Query() query: FreshQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const operation = orProblem(await this.queries.execute(new FindOperation({ operationId, query })))
    void reply.header('Ledger-Position', operation.position)
    return operation
  }

  @Get('accounts/:account/ownerships')
  @ApiOperation({
    summary: 'Rooms that an account owns or owned',
    description:
      'By since, newest first. With at: those that it owned then. With at or knownAt: by room id, and a page may end before its limit, even without items; nextCursor null is the end.',
  })
  async listOwnerships(@Param('account') account: string, @Query() query: PageAsOfQuery) {
    return orProblem(await this.queries.execute(new ListOwnerships({ account, query })))
  }
}
