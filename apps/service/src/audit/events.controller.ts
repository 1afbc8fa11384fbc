import { Controller, Get, Param } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { isRefusal, positionOf } from '#ledger'
import { RequireScopes } from '#platform'
import type { CallbackEvidence } from '#room'
import type { JsonObject } from '#store'
import { QueryWith } from '../http/messages.js'
import { Audit } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { findKept } from './tree.js'

interface KeptEvent {
  readonly recordedAt: string
  /** For `minPosition`. */
  readonly position: string
  /** As in an export: the event without its salt. */
  readonly content: {
    readonly id: string
    readonly stream: string
    readonly revision: number
    readonly type: string
    readonly data: JsonObject
    readonly metadata: JsonObject
  }
  /** The callback that it came in, which is in `content.metadata` too; null: it came in none. */
  readonly callback: CallbackEvidence | null
}
class ReadEvent extends QueryWith<{ eventId: string }, KeptEvent | Refused> {}

@QueryHandler(ReadEvent)
export class ReadEventHandler implements IQueryHandler<ReadEvent> {
  constructor(private readonly audit: Audit) {}

  async execute({ given: { eventId } }: ReadEvent): Promise<KeptEvent | Refused> {
    const event = await findKept(this.audit, eventId)
    if (isRefusal(event)) return event
    const { id, stream, revision, type, data, metadata } = event
    const { salt: _, ...shown } = metadata
    return {
      recordedAt: String(metadata['recordedAt']),
      position: positionOf(event),
      content: { id, stream, revision, type, data, metadata: shown },
      callback: (metadata['callback'] as CallbackEvidence | undefined) ?? null,
    }
  }
}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/events')
export class EventsController {
  constructor(private readonly queries: QueryBus) {}

  @Get(':eventId')
  @ApiOperation({
    summary: 'An event as it is kept, with the callback that it came in',
    description: 'Every event that is under the tree: of rooms, of callbacks in quarantine or kept, and of the access log.',
  })
  async getRecordedEvent(@Param('eventId') eventId: string) {
    return orProblem(await this.queries.execute(new ReadEvent({ eventId })))
  }
}
