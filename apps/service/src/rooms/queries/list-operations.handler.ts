import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { MatchCount, RoomIndex } from '#index'
import { isRefusal, type Page, type Refusal } from '#ledger'
import { throttledErrorCodes } from '#live-engine'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListOperationsDto } from '../dto/list-operations.dto.js'
import { presentOperation, type PresentedOperation } from '../operation.presenter.js'

/** @schemaName PageOfOperations */
export type OperationsPage = Page<PresentedOperation> & MatchCount & IndexLag

export class ListOperationsQuery extends Query<OperationsPage | Refusal> {
  constructor(readonly options: ListOperationsDto) {
    super()
  }
}

@QueryHandler(ListOperationsQuery)
export class ListOperationsHandler implements IQueryHandler<ListOperationsQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options }: ListOperationsQuery): Promise<OperationsPage | Refusal> {
    const { limit = defaultPageSize, retried, ...filter } = options
    const retries = retried === undefined ? undefined : { isRetried: retried, errorCodes: throttledErrorCodes }
    const page = this.roomIndex.listOperations({ limit, retries, ...filter })
    if (isRefusal(page)) {
      return page
    }
    return { ...page, items: page.items.map(presentOperation) }
  }
}
