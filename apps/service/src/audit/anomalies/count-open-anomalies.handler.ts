import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'

/** The number of anomalies that have not been reviewed. */
export interface OpenAnomalies {
  readonly open: number
}

export class CountOpenAnomaliesQuery extends Query<OpenAnomalies> {
  constructor(readonly routine: boolean | undefined) {
    super()
  }
}

@QueryHandler(CountOpenAnomaliesQuery)
export class CountOpenAnomaliesHandler implements IQueryHandler<CountOpenAnomaliesQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ routine }: CountOpenAnomaliesQuery): Promise<OpenAnomalies> {
    const page = this.roomIndex.listAnomalies({ reviewed: false, routine, limit: 1 })
    if (isRefusal(page)) {
      return { open: 0 }
    }
    const countsByKind = Object.values(page.total)
    return { open: countsByKind.reduce((sum, count) => sum + count, 0) }
  }
}
