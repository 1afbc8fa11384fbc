import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { CsvOptions } from '#formats'
import type { RoomIndex } from '#index'
import { isRefusal, type Refusal } from '#ledger'
import { maxTimestamp, type Broadcast } from '#room'
import { unwrapOrThrow, type ApiErrorResult } from '../../common/errors/refusals.js'
import { includeMoved } from '../../common/streaming/include-moved.js'
import { readAllPages } from '../../common/streaming/read-all-pages.js'
import { Clock } from '../../infrastructure/clock.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { broadcastsToCsv } from '../broadcasts-csv.js'
import { checkBroadcastFilter } from '../broadcast-filter-check.js'
import { presentBroadcasts } from '../present-broadcasts.js'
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
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly clock: Clock,
  ) {}

  async execute({ options, csvOptions }: ExportBroadcastsQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    await this.roomIndex.loadBroadcasts()
    const refusal = checkBroadcastFilter(this.roomIndex, options)
    if (refusal) {
      return refusal
    }
    const recordedSince = maxTimestamp(this.roomIndex.recordedUntil() ?? '', options.recordedSince ?? '') || undefined
    const broadcasts = this.readAll(options)
    if (isRefusal(broadcasts)) {
      return broadcasts
    }
    const isWholeList = options.limit === undefined && options.cursor === undefined
    const readChanged = () => unwrapOrThrow(this.readAll({ ...options, sort: 'startedAt', recordedSince }))
    return broadcastsToCsv(
      isWholeList ? includeMoved(broadcasts, readChanged, ({ life, roomId }) => `${life} ${roomId}`) : broadcasts,
      csvOptions,
    )
  }

  private readAll(options: BroadcastListOptions): AsyncGenerator<Broadcast> | Refusal {
    return readAllPages((pageRequest) => {
      const page = this.roomIndex.listBroadcasts({ ...options, ...pageRequest, count: false }, this.clock.vendor.now())
      return isRefusal(page) ? page : { ...page, items: presentBroadcasts(page.items, options) }
    }, options)
  }
}
