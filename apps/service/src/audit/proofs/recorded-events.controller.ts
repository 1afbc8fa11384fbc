import { Controller, Get, Param } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { Deadline } from '#async'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { QueryDeadline } from '../../common/query-deadline.js'
import { GetRecordedEventQuery, type StoredEvent } from './get-recorded-event.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/events')
export class RecordedEventsController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get(':eventId')
  @ApiOperation({
    summary: 'Get an event as it is stored, with the callback that reported it',
    description: 'Works for every event in the Merkle tree: room events, quarantined or kept callbacks, and access log entries.',
  })
  async getRecordedEvent(@Param('eventId') eventId: string, @QueryDeadline() deadline: Deadline): Promise<StoredEvent> {
    return unwrapOrThrow(await this.queryBus.execute(new GetRecordedEventQuery(eventId, deadline)))
  }
}
