import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { CsvOptions } from '#formats'
import type { RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPages } from '../../common/streaming/read-all-pages.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { broadcastsToCsv } from '../broadcasts-csv.js'
import { roundDurations } from '../whole-seconds.js'
import type { BroadcastListOptions } from './list-broadcasts.handler.js'

/** Returns the lines of a CSV file with all matching broadcasts, or with the first `limit` of them. */
export class ExportBroadcastsQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(
    readonly options: BroadcastListOptions,
    readonly csvOptions: CsvOptions,
  ) {
    super()
  }
}

@QueryHandler(ExportBroadcastsQuery)
export class ExportBroadcastsHandler implements IQueryHandler<ExportBroadcastsQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options, csvOptions }: ExportBroadcastsQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const refusal = validateTimeRange(options)
    if (refusal) {
      return refusal
    }
    await this.roomIndex.loadBroadcasts()
    const broadcasts = readAllPages((pageRequest) => {
      const page = this.roomIndex.listBroadcasts({ ...options, ...pageRequest, count: false })
      return isRefusal(page) ? page : { ...page, items: roundDurations(page.items, options.wholeSeconds) }
    }, options)
    return isRefusal(broadcasts) ? broadcasts : broadcastsToCsv(broadcasts, csvOptions)
  }
}
