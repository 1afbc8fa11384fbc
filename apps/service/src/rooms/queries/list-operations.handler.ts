import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import { isRefusal, type Page, type Refusal } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { ReadConsistencyService, type IndexLag } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListOperationsDto } from '../dto/list-operations.dto.js'
import { presentOperation, type PresentedOperation } from '../operation.presenter.js'

/** @schemaName PageOfOperations */
export type OperationsPage = Page<PresentedOperation> & IndexLag

export class ListOperationsQuery extends Query<OperationsPage | Refusal> {
  constructor(readonly options: ListOperationsDto) {
    super()
  }
}

@QueryHandler(ListOperationsQuery)
export class ListOperationsHandler implements IQueryHandler<ListOperationsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly readConsistency: ReadConsistencyService,
  ) {}

  async execute({ options }: ListOperationsQuery): Promise<OperationsPage | Refusal> {
    const { minPosition, limit = defaultPageSize, ...filter } = options
    const refusal = await this.readConsistency.waitForIndex(minPosition)
    if (refusal) {
      return refusal
    }
    const page = this.roomIndex.listOperations({ limit, ...filter })
    if (isRefusal(page)) {
      return page
    }
    return { ...page, items: page.items.map(presentOperation), ...(await this.readConsistency.indexLag()) }
  }
}
