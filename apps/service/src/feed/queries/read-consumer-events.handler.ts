import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Feed, FeedPage } from '#feed'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ConsumerService } from '../consumer.service.js'
import type { PollDto } from '../dto/poll.dto.js'
import { resolveCursor } from '../resolve-cursor.js'
import type { RestoreNotice } from '../restore-notice.js'
import { FEED } from '../tokens.js'

/** Reads the events after the last one that the consumer acknowledged. */
export class ReadConsumerEventsQuery extends Query<(FeedPage & RestoreNotice) | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly params: PollDto,
    readonly requester: Requester,
    /** Aborts when the client disconnects, which ends the wait for events. */
    readonly disconnected: AbortSignal,
  ) {
    super()
  }
}

@QueryHandler(ReadConsumerEventsQuery)
export class ReadConsumerEventsHandler implements IQueryHandler<ReadConsumerEventsQuery> {
  constructor(
    @Inject(FEED) private readonly feed: Feed,
    private readonly consumers: ConsumerService,
  ) {}

  async execute({ name, params, requester, disconnected }: ReadConsumerEventsQuery): Promise<(FeedPage & RestoreNotice) | ApiErrorResult> {
    const consumer = await this.consumers.findAccessible(name, requester)
    if (isRefusal(consumer)) {
      return consumer
    }
    const from = await resolveCursor(this.feed, consumer.progress.acked, 'position')
    if (isRefusal(from)) {
      return from
    }

    const { limit = defaultPageSize, wait = 0 } = params
    const filter = { types: consumer.registration.types }
    const events = await this.feed.readPage({ from, filter, limit, waitMs: wait * 1000, signal: disconnected })
    const page = { ...events, ...(await this.consumers.readRestoreNotice(consumer.registration)) }
    if (page.place.position <= from.position) {
      return page
    }
    // Mark the events as delivered before responding, so that the client can acknowledge them even after a service restart.
    const delivery = await this.consumers.recordDelivery(name, from, page.place)
    return isRefusal(delivery) ? delivery : page
  }
}
