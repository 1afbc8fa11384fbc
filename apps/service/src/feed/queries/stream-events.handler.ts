import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Feed, FeedLocation } from '#feed'
import { isRefusal } from '#ledger'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { StreamEventsDto } from '../dto/stream-events.dto.js'
import type { EventStream } from '../event-stream-sender.js'
import { resolveCursor } from '../resolve-cursor.js'
import { FEED } from '../tokens.js'

export class StreamEventsQuery extends Query<EventStream | ApiErrorResult> {
  constructor(
    readonly params: StreamEventsDto,
    /** The `Last-Event-ID` header. An empty value means that the client has not read any event yet. */
    readonly lastEventIdHeader: string | undefined,
  ) {
    super()
  }
}

@QueryHandler(StreamEventsQuery)
export class StreamEventsHandler implements IQueryHandler<StreamEventsQuery> {
  constructor(@Inject(FEED) private readonly feed: Feed) {}

  async execute({ params, lastEventIdHeader }: StreamEventsQuery): Promise<EventStream | ApiErrorResult> {
    const { types, roomId } = params
    const from = await this.resolveStart(params, lastEventIdHeader)
    if (isRefusal(from)) {
      return from
    }
    return (signal) => this.feed.follow({ from, filter: { types, roomId }, signal })
  }

  private resolveStart(
    { after = 'start', lastEventId }: StreamEventsDto,
    lastEventIdHeader: string | undefined,
  ): Promise<FeedLocation | ApiErrorResult> {
    if (lastEventIdHeader) {
      return resolveCursor(this.feed, lastEventIdHeader, 'Last-Event-ID')
    }
    if (lastEventId) {
      return resolveCursor(this.feed, lastEventId, 'lastEventId')
    }
    return resolveCursor(this.feed, after, 'after')
  }
}
