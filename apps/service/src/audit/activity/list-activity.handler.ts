import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { ActivityItem, RoomIndex } from '#index'
import type { Page } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListActivityDto } from './list-activity.dto.js'

export interface ActivityPage extends Page<ActivityItem> {
  /** The number of matches on all pages. Present only with `count=true`. */
  readonly total?: number
}

export class ListActivityQuery extends Query<ActivityPage | ApiErrorResult> {
  constructor(readonly options: ListActivityDto) {
    super()
  }
}

@QueryHandler(ListActivityQuery)
export class ListActivityHandler implements IQueryHandler<ListActivityQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options }: ListActivityQuery): Promise<ActivityPage | ApiErrorResult> {
    const { limit = defaultPageSize, ...filter } = options
    return validateTimeRange(filter) ?? this.roomIndex.listActivity({ ...filter, limit })
  }
}
