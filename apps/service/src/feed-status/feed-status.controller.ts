import { Controller, Get, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { GetFeedStatusDto } from './dto/get-feed-status.dto.js'
import { GetFeedStatusQuery, type FeedStatus } from './queries/get-feed-status.handler.js'

@ApiTags('feed')
@RequireScopes('events:read')
@Controller('v1/events')
export class FeedStatusController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get('status')
  @ApiOperation({
    summary: 'Check whether recorded events have changed',
    description: 'While the response stays the same, the ledger has only grown, so a copy of its events is still valid.',
  })
  async getFeedStatus(@Query() options: GetFeedStatusDto): Promise<FeedStatus> {
    return unwrapOrThrow(await this.queryBus.execute(new GetFeedStatusQuery(options)))
  }
}
