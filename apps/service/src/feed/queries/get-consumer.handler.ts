import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ConsumerService } from '../consumer.service.js'
import type { PresentedConsumer } from '../present-consumer.js'

export class GetConsumerQuery extends Query<PresentedConsumer | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly requester: Requester,
  ) {
    super()
  }
}

@QueryHandler(GetConsumerQuery)
export class GetConsumerHandler implements IQueryHandler<GetConsumerQuery> {
  constructor(private readonly consumers: ConsumerService) {}

  async execute({ name, requester }: GetConsumerQuery): Promise<PresentedConsumer | ApiErrorResult> {
    const consumer = await this.consumers.findAccessible(name, requester)
    if (isRefusal(consumer)) {
      return consumer
    }
    const [presented] = await this.consumers.present([await this.consumers.withLag(consumer)])
    return presented!
  }
}
