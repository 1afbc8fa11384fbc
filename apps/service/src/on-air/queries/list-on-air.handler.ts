import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex, RoomOnAirPeriod } from '#index'
import { isRefusal, type Page, type RoomLedger } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { ListOnAirDto } from '../dto/list-on-air.dto.js'

export type OnAirPage = Page<RoomOnAirPeriod> & IndexLag

export class ListOnAirPeriodsQuery extends Query<OnAirPage | ApiErrorResult> {
  constructor(
    readonly roomId: string,
    readonly options: ListOnAirDto,
  ) {
    super()
  }
}

@QueryHandler(ListOnAirPeriodsQuery)
export class ListOnAirPeriodsHandler implements IQueryHandler<ListOnAirPeriodsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  async execute({ roomId, options }: ListOnAirPeriodsQuery): Promise<OnAirPage | ApiErrorResult> {
    const { limit = defaultPageSize, ...filter } = options
    const refusal = validateTimeRange(filter)
    if (refusal) {
      return refusal
    }
    const page = this.roomIndex.listOnAirPeriods(roomId, { limit, ...filter })
    if (isRefusal(page)) {
      return page
    }
    if (page.items.length === 0 && !(await this.isKnownRoom(roomId))) {
      return this.ledger.unknownRoomRefusal(roomId)
    }
    return page
  }

  private async isKnownRoom(roomId: string): Promise<boolean> {
    const { life } = await this.ledger.loadCurrent(roomId)
    return Boolean(life)
  }
}
