import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { nowCursor, type Feed, type FeedPage } from '#feed'
import { isRefusal, readLastRestoreMark } from '#ledger'
import type { EventStore } from '#store'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { EVENT_STORE } from '../../infrastructure/tokens.js'
import { cacheUntilLogChanges } from '../cache-until-log-changes.js'
import type { ListEventsDto } from '../dto/list-events.dto.js'
import { resolveCursor } from '../resolve-cursor.js'
import { getRestoreNotice, type RestoreNotice } from '../restore-notice.js'
import { FEED } from '../tokens.js'

export class ListEventsQuery extends Query<(FeedPage & RestoreNotice) | ApiErrorResult> {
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
  /** Every `watch` of the client polls this. */
  private readonly readFeedEnd: () => Promise<(FeedPage & RestoreNotice) | ApiErrorResult>

  constructor(
    @Inject(FEED) private readonly feed: Feed,
    @Inject(EVENT_STORE) private readonly store: EventStore,
  ) {
    this.readFeedEnd = cacheUntilLogChanges(store, async () => {
      const place = await resolveCursor(feed, nowCursor, 'after')
      return isRefusal(place) ? place : { events: [], place, ...getRestoreNotice(await readLastRestoreMark(store)) }
    })
  }

  async execute({ params, disconnected }: ListEventsQuery): Promise<(FeedPage & RestoreNotice) | ApiErrorResult> {
    const { after = 'start', types, roomId, limit = defaultPageSize, wait = 0, last } = params
    if (after === nowCursor && wait === 0 && last === undefined) {
      // The client only wants a cursor. Looking for later events would scan those of other applications on the same server.
      return this.readFeedEnd()
    }
    const from = await resolveCursor(this.feed, last === undefined ? after : nowCursor, 'after')
    if (isRefusal(from)) {
      return from
    }
    const notice = getRestoreNotice(await readLastRestoreMark(this.store))
    const filter = { types, roomId }
    const page =
      last === undefined
        ? await this.feed.readPage({ from, filter, limit, waitMs: wait * 1000, signal: disconnected })
        : await this.feed.readLatestPage(from, filter, last)
    return { ...page, ...notice }
  }
}
