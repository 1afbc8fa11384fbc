import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { readRestores } from '#audit'
import type { EventStore } from '#store'
import { EVENT_STORE } from '../../infrastructure/tokens.js'
import { type PresentedRestore, presentRestore } from './restore.presenter.js'

export class ListRestoresQuery extends Query<readonly PresentedRestore[]> {}

@QueryHandler(ListRestoresQuery)
export class ListRestoresHandler implements IQueryHandler<ListRestoresQuery> {
  constructor(@Inject(EVENT_STORE) private readonly store: EventStore) {}

  async execute(): Promise<readonly PresentedRestore[]> {
    return (await readRestores(this.store)).map(presentRestore).toReversed()
  }
}
