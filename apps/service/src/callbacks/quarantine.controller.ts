import { Controller, Get, HttpCode, Param, Post, Query } from '@nestjs/common'
import { CommandBus, CommandHandler, QueryBus, QueryHandler, type ICommandHandler, type IQueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { Page, QuarantinedCallback, Refusal, Replayed } from '#ledger'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { PageQuery, usualLimit } from '../http/fields.js'
import { CommandWith, QueryWith } from '../http/messages.js'
import { Callbacks } from '../parts.js'
import { orProblem } from '../http/refusals.js'

class ListQuarantine extends QueryWith<PageQuery, Page<QuarantinedCallback> | Refusal> {}

/** Callbacks that were not recognised, oldest first. */
@QueryHandler(ListQuarantine)
export class ListQuarantineHandler implements IQueryHandler<ListQuarantine> {
  constructor(private readonly callbacks: Callbacks) {}

  execute({ given: { limit = usualLimit, cursor } }: ListQuarantine) {
    return this.callbacks.quarantine.list(limit, cursor)
  }
}

class ReplayCallback extends CommandWith<{ eventId: string; by: Requester }, Replayed | Refusal> {}

/** Reads a callback again with this version of the service. */
@CommandHandler(ReplayCallback)
export class ReplayCallbackHandler implements ICommandHandler<ReplayCallback> {
  constructor(private readonly callbacks: Callbacks) {}

  execute({ given: { eventId, by } }: ReplayCallback) {
    return this.callbacks.quarantine.replay(eventId, by.id)
  }
}

/** Callbacks that were not recognised. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/quarantine')
export class QuarantineController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Get()
  @ApiOperation({ summary: 'Callbacks in quarantine, oldest first' })
  async listQuarantine(@Query() query: PageQuery) {
    return orProblem(await this.queries.execute(new ListQuarantine(query)))
  }

  @Post(':eventId/replay')
  @HttpCode(200)
  @ApiOperation({ summary: 'Replay a callback' })
  async replayCallback(@Param('eventId') eventId: string, @CurrentRequester() by: Requester) {
    return orProblem(await this.commands.execute(new ReplayCallback({ eventId, by })))
  }
}
