import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Page, Quarantine, QuarantinedCallback, Refusal } from '#ledger'
import { QUARANTINE } from '../../tokens.js'

export class ListQuarantineQuery extends Query<Page<QuarantinedCallback> | Refusal> {
  constructor(
    readonly limit: number,
    readonly cursor: string | undefined,
  ) {
    super()
  }
}

@QueryHandler(ListQuarantineQuery)
export class ListQuarantineHandler implements IQueryHandler<ListQuarantineQuery> {
  constructor(@Inject(QUARANTINE) private readonly quarantine: Quarantine) {}

  execute({ limit, cursor }: ListQuarantineQuery): Promise<Page<QuarantinedCallback> | Refusal> {
    return this.quarantine.list(limit, cursor)
  }
}
