import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { mapWithoutBlocking } from '#async'
import type { GapOptions, MatchCount, RoomIndex, RoomOnAirPeriod } from '#index'
import { isRefusal, type Page } from '#ledger'
import type { AccountOwnership, Broadcast } from '#room'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { explainEmptyResult, type FilterHint } from '../../common/filter-hint.js'
import { presentOwnerChange, type OwnerChangesItem } from '../../common/owner-change.presenter.js'
import { Clock } from '../../infrastructure/clock.js'
import { ReadConsistencyService, type IndexLag, type RecordedUntil } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListBroadcastsDto } from '../dto/list-broadcasts.dto.js'
import { checkBroadcastFilter } from '../broadcast-filter-check.js'
import { presentBroadcasts } from '../present-broadcasts.js'

/** @schemaName Broadcast */
export interface ListedBroadcast extends Broadcast {
  /** The periods of each owner, in no particular order. Present only with `include=details`. */
  readonly ownerships?: readonly AccountOwnership[]
  /** Present only with `include=details`. */
  readonly ownerChanges?: readonly OwnerChangesItem[]
  /** Present only with `include=details`. */
  readonly onAirPeriods?: readonly RoomOnAirPeriod[]
}

export type BroadcastsPage = Page<ListedBroadcast> & MatchCount & IndexLag & RecordedUntil & FilterHint

export type BroadcastListOptions = Omit<ListBroadcastsDto, 'format' | 'bom' | 'ids'> & GapOptions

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
    private readonly clock: Clock,
  ) {}

  async execute({ options }: ListBroadcastsQuery): Promise<BroadcastsPage | ApiErrorResult> {
    const { limit = defaultPageSize, include, ...filter } = options
    const recordedUntil = this.readConsistency.recordedUntil(filter.recordedSince)
    await this.roomIndex.loadBroadcasts()
    const page =
      checkBroadcastFilter(this.roomIndex, filter) ?? this.roomIndex.listBroadcasts({ limit, ...filter }, this.clock.vendor.now())
    if (isRefusal(page)) {
      return page
    }
    const broadcasts = presentBroadcasts(page.items, options)
    const items = include?.includes('details')
      ? await mapWithoutBlocking(broadcasts, (broadcast) => this.addDetails(broadcast))
      : broadcasts
    return { ...page, items, ...recordedUntil, ...explainEmptyResult(filter, items.length === 0) }
  }

  private addDetails(broadcast: Broadcast): ListedBroadcast {
    const { roomId, life } = broadcast
    const { ownerships, ownerChanges, onAirPeriods } = this.roomIndex.readBroadcastDetails(roomId, life)
    return {
      ...broadcast,
      ownerships,
      ownerChanges: ownerChanges.map(presentOwnerChange),
      onAirPeriods: onAirPeriods.map((period) => ({ life, ...period })),
    }
  }
}
