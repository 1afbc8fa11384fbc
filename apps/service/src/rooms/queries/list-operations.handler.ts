import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { MatchCount, RoomIndex } from '#index'
import { isRefusal, readRoomsBeforeOperations, type Page, type RoomLedger } from '#ledger'
import { throttledErrorCodes } from '#live-engine'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { ListOperationsDto } from '../dto/list-operations.dto.js'
import { presentOperation, type PresentedOperation } from '../operation.presenter.js'

/** @schemaName PageOfOperations */
export type OperationsPage = Page<PresentedOperation> & MatchCount & IndexLag

export class ListOperationsQuery extends Query<OperationsPage | ApiErrorResult> {
  constructor(readonly options: ListOperationsDto) {
    super()
  }
}

@QueryHandler(ListOperationsQuery)
export class ListOperationsHandler implements IQueryHandler<ListOperationsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  async execute({ options }: ListOperationsQuery): Promise<OperationsPage | ApiErrorResult> {
    const { limit = defaultPageSize, retried, include, ...filter } = options
    const retries = retried === undefined ? undefined : { isRetried: retried, errorCodes: throttledErrorCodes }
    const page = validateTimeRange(filter) ?? this.roomIndex.listOperations({ limit, retries, ...filter })
    if (isRefusal(page)) {
      return page
    }
    const rooms = include === 'room' ? await readRoomsBeforeOperations(this.ledger, page.items) : []
    return { ...page, items: page.items.map((operation, index) => Object.assign(presentOperation(operation), rooms[index])) }
  }
}
