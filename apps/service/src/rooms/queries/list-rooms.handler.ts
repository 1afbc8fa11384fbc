import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { SerializedJson } from '#formats'
import type { RoomIndex, IndexedRoom, MatchCount } from '#index'
import { isRefusal, encodeRoomPosition, type Page, type PageCache, type Refusal } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { explainEmptyResult, type FilterHint } from '../../common/filter-hint.js'
import { ReadConsistencyService, type IndexLag, type RecordedUntil } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListRoomsDto } from '../dto/list-rooms.dto.js'
import { PAGE_CACHE } from '../tokens.js'

interface ListedRoom extends IndexedRoom {
  readonly position: string
}

export type RoomsPage = Page<ListedRoom> & MatchCount & IndexLag & RecordedUntil & FilterHint

export class ListRoomsQuery extends Query<SerializedJson<RoomsPage> | Refusal> {
  constructor(readonly options: ListRoomsDto) {
    super()
  }
}

@QueryHandler(ListRoomsQuery)
export class ListRoomsHandler implements IQueryHandler<ListRoomsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(PAGE_CACHE) private readonly pageCache: PageCache,
    private readonly readConsistency: ReadConsistencyService,
  ) {}

  async execute({ options }: ListRoomsQuery): Promise<SerializedJson<RoomsPage> | Refusal> {
    const { minPosition: _awaited, limit = defaultPageSize, ...filter } = options
    const recordedUntil = this.readConsistency.recordedUntil(filter.recordedSince)

    const indexVersion = `${this.roomIndex.fileId()} ${this.roomIndex.status().position}`
    return this.pageCache.getOrLoad(['rooms', limit, filter, recordedUntil], indexVersion, async () =>
      this.readPage({ limit, ...filter }, recordedUntil),
    )
  }

  private readPage(filter: Parameters<RoomIndex['listRooms']>[0], recordedUntil: RecordedUntil): RoomsPage | Refusal {
    const page = this.roomIndex.listRooms(filter)
    if (isRefusal(page)) {
      return page
    }
    const items = page.items.map((room) => ({ ...room, position: encodeRoomPosition(room.roomId, room.revision) }))
    return { ...page, items, ...recordedUntil, ...explainEmptyResult(filter, items.length === 0) }
  }
}
