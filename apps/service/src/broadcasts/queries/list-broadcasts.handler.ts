import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { MatchCount, RoomIndex } from '#index'
import { isRefusal, type Page } from '#ledger'
import type { Broadcast } from '#room'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { explainEmptyResult, type FilterHint } from '../../common/filter-hint.js'
import { ReadConsistencyService, type IndexLag, type RecordedUntil } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListBroadcastsDto } from '../dto/list-broadcasts.dto.js'
import { roundDurations } from '../whole-seconds.js'

export type BroadcastsPage = Page<Broadcast> & MatchCount & IndexLag & RecordedUntil & FilterHint

export type BroadcastListOptions = Omit<ListBroadcastsDto, 'format' | 'bom' | 'ids'>

export class ListBroadcastsQuery extends Query<BroadcastsPage | ApiErrorResult> {
  constructor(readonly options: BroadcastListOptions) {
    super()
  }
}

@QueryHandler(ListBroadcastsQuery)
export class ListBroadcastsHandler implements IQueryHandler<ListBroadcastsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly readConsistency: ReadConsistencyService,
  ) {}

  async execute({ options }: ListBroadcastsQuery): Promise<BroadcastsPage | ApiErrorResult> {
    const { limit = defaultPageSize, ...filter } = options
    const refusal = validateTimeRange(filter)
    if (refusal) {
      return refusal
    }
    const recordedUntil = await this.readConsistency.recordedUntil(filter.recordedSince)
    if (isRefusal(recordedUntil)) {
      return recordedUntil
    }
    await this.roomIndex.loadBroadcasts()
    const page = this.roomIndex.listBroadcasts({ limit, ...filter })
    if (isRefusal(page)) {
      return page
    }
    const items = roundDurations(page.items, options.wholeSeconds)
    return { ...page, items, ...recordedUntil, ...explainEmptyResult(filter, items.length === 0) }
  }
}
