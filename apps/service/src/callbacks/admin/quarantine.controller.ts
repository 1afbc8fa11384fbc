import { Controller, Get, HttpCode, Param, Post, Query } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { Page, QuarantinedCallback, ReplayResult } from '#ledger'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { defaultPageSize, PageDto } from '../../common/dto/read.dto.js'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { ReplayCallbackCommand } from './commands/replay-callback.handler.js'
import { ListQuarantineQuery } from './queries/list-quarantine.handler.js'

/** Lists and replays callbacks that were quarantined because of an unknown callback type or an invalid body. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/quarantine')
export class QuarantineController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
  ) {}

  @Get()
  @ApiOperation({ summary: 'List quarantined callbacks, oldest first' })
  async listQuarantine(@Query() { limit = defaultPageSize, cursor }: PageDto): Promise<Page<QuarantinedCallback>> {
    return unwrapOrThrow(await this.queryBus.execute(new ListQuarantineQuery(limit, cursor)))
  }

  @Post(':eventId/replay')
  @HttpCode(200)
  @ApiOperation({ summary: 'Replay a quarantined callback' })
  async replayCallback(@Param('eventId') eventId: string, @CurrentRequester() requester: Requester): Promise<ReplayResult> {
    return unwrapOrThrow(await this.commandBus.execute(new ReplayCallbackCommand(eventId, requester)))
  }
}
