import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { CallbackForwarder } from '#feed/deliveries'
import { FORWARDING } from '../tokens.js'

type ForwardTarget = Awaited<ReturnType<CallbackForwarder['list']>>[number]

export class ListForwardsQuery extends Query<ForwardTarget[]> {}

@QueryHandler(ListForwardsQuery)
export class ListForwardsHandler implements IQueryHandler<ListForwardsQuery> {
  constructor(@Inject(FORWARDING) private readonly forwarding: CallbackForwarder) {}

  execute(): Promise<ForwardTarget[]> {
    return this.forwarding.list()
  }
}
