import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { SerializedJson } from '#formats'
import { isRefusal, readOwnerPage, type OwnersPage, type PageCache, type Refusal, type RoomLedger } from '#ledger'
import { decodeListCursor, recheckOnLeader, type EventStore } from '#store'
import type { Projections } from '#store/projections'
import { toRoomStreamName } from '#room'
import { EVENT_STORE, PROJECTIONS, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { PointInTimePageDto } from '../dto/page-as-of.dto.js'
import { PAGE_CACHE } from '../tokens.js'

export class GetOwnerTrailQuery extends Query<SerializedJson<OwnersPage> | Refusal> {
  constructor(
    readonly roomId: string,
    readonly options: PointInTimePageDto,
  ) {
    super()
  }
}

/** Builds a room's owner trail from the entries that the `owner-trail` projection emitted to `ownerTrail-{roomId}`. */
@QueryHandler(GetOwnerTrailQuery)
export class GetOwnerTrailHandler implements IQueryHandler<GetOwnerTrailQuery> {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(PROJECTIONS) private readonly projections: Projections,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(PAGE_CACHE) private readonly pageCache: PageCache,
  ) {}

  async execute({
    roomId,
    options: { minPosition: _awaited, ...options },
  }: GetOwnerTrailQuery): Promise<SerializedJson<OwnersPage> | Refusal> {
    // A well-formed cursor names an event, which a node that is behind may lack.
    return recheckOnLeader(
      this.store,
      () => this.loadPage(roomId, options),
      (page) => isRefusal(page) && decodeListCursor(options.cursor ?? '', ['count', 'text']) !== undefined,
    )
  }

  private async loadPage(roomId: string, options: PointInTimePageDto): Promise<SerializedJson<OwnersPage> | Refusal> {
    const revision = await this.ledger.revisionOf(roomId)
    return this.pageCache.getOrLoad(['owners', roomId, options], revision, () => this.readPage(roomId, options), toRoomStreamName(roomId))
  }

  private readPage(roomId: string, options: PointInTimePageDto): Promise<OwnersPage | Refusal> {
    return this.ledger.queryTimeline(roomId, async (timeline) =>
      timeline.room.life ? readOwnerPage(timeline, options, this.projections) : this.ledger.unknownRoomRefusal(roomId),
    )
  }
}
