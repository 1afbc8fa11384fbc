import { Controller, Get, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { RoomIdParam } from '../common/path-parameter.js'
import { ListOnAirDto } from './dto/list-on-air.dto.js'
import { ListOnAirPeriodsQuery, type OnAirPage } from './queries/list-on-air.handler.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/rooms')
export class OnAirController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get(':roomId/on-air')
  @ApiOperation({
    summary: 'List who was on air in a room, in chronological order',
    description:
      'An account is on air while it holds a seat and is not reported offline. The vendor does not report whether audio or video was flowing. Seats are recorded only with `LIVE_RECORD_ON_AIR=true`.',
  })
  async listOnAir(@RoomIdParam() roomId: string, @Query() options: ListOnAirDto): Promise<OnAirPage> {
    return unwrapOrThrow(await this.queryBus.execute(new ListOnAirPeriodsQuery(roomId, options)))
  }
}
