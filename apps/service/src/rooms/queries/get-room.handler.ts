import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Refusal, RoomLedger } from '#ledger'
import { ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { GetRoomDto } from '../dto/get-room.dto.js'
import { presentRoom, presentRoomAsOf, type PresentedRoom } from '../../common/room.presenter.js'

export class GetRoomQuery extends Query<PresentedRoom | Refusal> {
  constructor(
    readonly roomId: string,
    readonly options: GetRoomDto,
  ) {
    super()
  }
}

/** Reads a room directly from its event stream, so the result is always up to date. */
@QueryHandler(GetRoomQuery)
export class GetRoomHandler implements IQueryHandler<GetRoomQuery> {
  constructor(@Inject(ROOM_LEDGER) private readonly ledger: RoomLedger) {}

  async execute({ roomId, options }: GetRoomQuery): Promise<PresentedRoom | Refusal> {
    if (options.at === undefined && options.knownAt === undefined) {
      return presentRoom(roomId, await this.ledger.loadCurrent(roomId)) ?? this.ledger.unknownRoomRefusal(roomId)
    }
    return this.ledger.queryTimeline(roomId, async (timeline) =>
      timeline.room.life ? presentRoomAsOf(timeline, options) : this.ledger.unknownRoomRefusal(roomId),
    )
  }
}
