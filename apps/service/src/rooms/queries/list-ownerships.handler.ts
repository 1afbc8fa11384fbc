import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import { readOwnershipsAsOf, type OwnershipAsOf, type Page, type Refusal, type RoomLedger } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { PointInTimePageDto } from '../dto/page-as-of.dto.js'

export class ListOwnershipsQuery extends Query<(Page<OwnershipAsOf> & IndexLag) | Refusal> {
  constructor(
    readonly account: string,
    readonly options: PointInTimePageDto,
  ) {
    super()
  }
}

@QueryHandler(ListOwnershipsQuery)
export class ListOwnershipsHandler implements IQueryHandler<ListOwnershipsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  async execute({ account, options }: ListOwnershipsQuery): Promise<(Page<OwnershipAsOf> & IndexLag) | Refusal> {
    const { limit = defaultPageSize, cursor, at, knownAt } = options
    const isPointInTime = at !== undefined || knownAt !== undefined
    return isPointInTime
      ? await readOwnershipsAsOf(this.roomIndex, this.ledger, account, { limit, cursor, at, knownAt })
      : this.roomIndex.ownerships(account, { limit, cursor })
  }
}
