import { Inject } from '@nestjs/common'
import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { yieldIfBusy } from '#async'
import type { CsvOptions } from '#formats'
import type { RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import type { Broadcast } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { broadcastsToCsv } from '../broadcasts-csv.js'
import { roundDurations } from '../whole-seconds.js'
import { ListBroadcastsQuery, type BroadcastListOptions } from './list-broadcasts.handler.js'

const rowsPerRead = 500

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
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly queryBus: QueryBus,
  ) {}

  async execute({ options, csvOptions }: ExportBroadcastsQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    // Fetch one row first to validate the request. Errors cannot be reported once the download has begun.
    const firstRow = await this.queryBus.execute(new ListBroadcastsQuery({ ...options, limit: 1 }))
    if ('refused' in firstRow) {
      return firstRow
    }
    return broadcastsToCsv(this.readPages(options), csvOptions)
  }

  private async *readPages({ limit = Infinity, ...filter }: BroadcastListOptions): AsyncGenerator<readonly Broadcast[]> {
    let remaining = limit
    let { cursor } = filter
    do {
      await yieldIfBusy()
      const page = this.roomIndex.listBroadcasts({ ...filter, cursor, count: false, limit: Math.min(remaining, rowsPerRead) })
      if (isRefusal(page)) {
        return
      }
      yield roundDurations(page.items, filter.wholeSeconds)
      remaining -= page.items.length
      cursor = page.nextCursor ?? undefined
    } while (cursor !== undefined && remaining > 0)
  }
}
