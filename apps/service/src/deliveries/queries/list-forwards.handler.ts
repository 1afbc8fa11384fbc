import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Forwarding } from '#feed/deliveries'
import { FORWARDING } from '../tokens.js'

type ForwardTarget = Awaited<ReturnType<Forwarding['list']>>[number]

export class ListForwardsQuery extends Query<ForwardTarget[]> {}

@QueryHandler(ListForwardsQuery)
export class ListForwardsHandler implements IQueryHandler<ListForwardsQuery> {
  constructor(@Inject(FORWARDING) private readonly forwarding: Forwarding) {}

  execute(): Promise<ForwardTarget[]> {
    return this.forwarding.list()
  }
}
