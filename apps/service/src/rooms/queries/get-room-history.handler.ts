import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { SerializedJson } from '#formats'
import { readHistoryPage, type PageCache, type Refusal, type RoomLedger } from '#ledger'
import type { Projections } from '#store/projections'
import { toRoomStreamName } from '#room'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { PROJECTIONS, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { GetRoomHistoryDto } from '../dto/get-room-history.dto.js'
import { PAGE_CACHE } from '../tokens.js'

export type HistoryPage = Exclude<Awaited<ReturnType<typeof readHistoryPage>>, Refusal>

export class GetRoomHistoryQuery extends Query<SerializedJson<HistoryPage> | Refusal> {
  constructor(
    readonly roomId: string,
    readonly options: GetRoomHistoryDto,
  ) {
    super()
  }
}

/** Builds the history from the entries that the `room-history` projection emitted to `roomHistory-{roomId}`. */
@QueryHandler(GetRoomHistoryQuery)
export class GetRoomHistoryHandler implements IQueryHandler<GetRoomHistoryQuery> {
  constructor(
    @Inject(PROJECTIONS) private readonly projections: Projections,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(PAGE_CACHE) private readonly pageCache: PageCache,
  ) {}

  async execute({
    roomId,
    options: { minPosition: _awaited, ...options },
  }: GetRoomHistoryQuery): Promise<SerializedJson<HistoryPage> | Refusal> {
    const revision = await this.ledger.revisionOf(roomId)
    return this.pageCache.getOrLoad(['history', roomId, options], revision, () => this.readPage(roomId, options), toRoomStreamName(roomId))
  }

  private readPage(roomId: string, options: GetRoomHistoryDto): Promise<HistoryPage | Refusal> {
    const { limit = defaultPageSize, order = 'asc', include, ...filter } = options
    // An explicit `types` filter may ask for operation events, so include them even without `include=operations`.
    const includeOperations = include === 'operations' || filter.types !== undefined
    const query = { limit, order, includeOperations, ...filter }
    return this.ledger.queryTimeline(roomId, async (timeline) =>
      timeline.room.life ? readHistoryPage(timeline, query, this.projections) : this.ledger.unknownRoomRefusal(roomId),
    )
  }
}
