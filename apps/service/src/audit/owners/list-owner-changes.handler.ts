import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import { isRefusal, type Page } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { presentOwnerChange, type OwnerChangesItem } from '../../common/owner-change.presenter.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListOwnerChangesDto } from './list-owner-changes.dto.js'

export interface OwnerChangesPage extends Page<OwnerChangesItem> {
  /** The number of matches on all pages. Present only with `count=true`. */
  readonly total?: number
}

export class ListOwnerChangesQuery extends Query<OwnerChangesPage | ApiErrorResult> {
  constructor(readonly options: ListOwnerChangesDto) {
    super()
  }
}

@QueryHandler(ListOwnerChangesQuery)
export class ListOwnerChangesHandler implements IQueryHandler<ListOwnerChangesQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options }: ListOwnerChangesQuery): Promise<OwnerChangesPage | ApiErrorResult> {
    const { limit = defaultPageSize, ...filter } = options
    const page = validateTimeRange(filter) ?? this.roomIndex.listOwnerChanges({ ...filter, limit })
    if (isRefusal(page)) {
      return page
    }
    return { ...page, items: page.items.map(presentOwnerChange) }
  }
}
