import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { isRefusal, type Page } from '#ledger'
import type { Requester } from '#platform'
import type { InMemoryPageDto } from '../../common/dto/short-list.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ConsumerService } from '../consumer.service.js'
import type { PresentedConsumer } from '../present-consumer.js'

export class ListConsumersQuery extends Query<Page<PresentedConsumer> | ApiErrorResult> {
  constructor(
    readonly params: InMemoryPageDto,
    readonly requester: Requester,
  ) {
    super()
  }
}

@QueryHandler(ListConsumersQuery)
export class ListConsumersHandler implements IQueryHandler<ListConsumersQuery> {
  constructor(private readonly consumers: ConsumerService) {}

  async execute({ params, requester }: ListConsumersQuery): Promise<Page<PresentedConsumer> | ApiErrorResult> {
    const page = await this.consumers.listAccessible(params, requester)
    if (isRefusal(page)) {
      return page
    }
    const consumers = await this.consumers.withLagForEach(page.items)
    return { items: await this.consumers.present(consumers), nextCursor: page.nextCursor }
  }
}
