import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Feed, FeedPage } from '#feed'
import { isRefusal } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { ListEventsDto } from '../dto/list-events.dto.js'
import { resolveCursor } from '../resolve-cursor.js'
import { FEED } from '../tokens.js'

export class ListEventsQuery extends Query<FeedPage | ApiErrorResult> {
  constructor(
    readonly params: ListEventsDto,
    /** Aborts when the client disconnects, which ends the wait for events. */
    readonly disconnected: AbortSignal,
  ) {
    super()
  }
}

@QueryHandler(ListEventsQuery)
export class ListEventsHandler implements IQueryHandler<ListEventsQuery> {
  constructor(@Inject(FEED) private readonly feed: Feed) {}

  async execute({ params, disconnected }: ListEventsQuery): Promise<FeedPage | ApiErrorResult> {
    const { after = 'start', types, roomId, limit = defaultPageSize, wait = 0, last } = params
    const from = await resolveCursor(this.feed, last === undefined ? after : 'now', 'after')
    if (isRefusal(from)) {
      return from
    }
    if (last !== undefined) {
      return this.feed.readLatestPage(from, { types, roomId }, last)
    }
    return this.feed.readPage({ from, filter: { types, roomId }, limit, waitMs: wait * 1000, signal: disconnected })
  }
}
