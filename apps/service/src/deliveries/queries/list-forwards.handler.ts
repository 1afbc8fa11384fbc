import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { CallbackForwarder } from '#feed/deliveries'
import { FORWARDING } from '../tokens.js'

type ForwardTarget = Awaited<ReturnType<CallbackForwarder['list']>>[number]

export class ListForwardingTargetsQuery extends Query<ForwardTarget[]> {}

@QueryHandler(ListForwardingTargetsQuery)
export class ListForwardingTargetsHandler implements IQueryHandler<ListForwardingTargetsQuery> {
  constructor(@Inject(FORWARDING) private readonly forwarding: CallbackForwarder) {}

  execute(): Promise<ForwardTarget[]> {
    return this.forwarding.list()
  }
}
