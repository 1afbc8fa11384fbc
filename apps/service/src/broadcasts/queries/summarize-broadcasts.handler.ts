import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { isGroupedByDay, isGroupedByOwner, type BroadcastTotals, type GapOptions, type RoomIndex } from '#index'
import type { Page } from '#ledger'
import { maxVendorClockLeadMs } from '#room'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { explainEmptyResult, type FilterHint } from '../../common/filter-hint.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import { Clock } from '../../infrastructure/clock.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { splitByCalendar } from '../days.js'
import type { SummarizeBroadcastsDto } from '../dto/summarize-broadcasts.dto.js'
import { roundDurations } from '../whole-seconds.js'

/** @schemaName Summary */
export type BroadcastSummary = Page<BroadcastTotals> & IndexLag & FilterHint

/** The maximum number of days in a summary that is grouped by day. */
const maxDays = 1_100
/** The shortest possible day. A daylight saving change can remove up to two hours. */
const shortestDayMs = 22 * 3_600_000

export type BroadcastSummaryOptions = Omit<SummarizeBroadcastsDto, 'format' | 'bom' | 'ids'> & GapOptions

export class SummarizeBroadcastsQuery extends Query<BroadcastSummary | ApiErrorResult> {
  constructor(readonly options: BroadcastSummaryOptions) {
    super()
  }
}

@QueryHandler(SummarizeBroadcastsQuery)
export class SummarizeBroadcastsHandler implements IQueryHandler<SummarizeBroadcastsQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly clock: Clock,
  ) {}

  async execute({ options }: SummarizeBroadcastsQuery): Promise<BroadcastSummary | ApiErrorResult> {
    const { by = 'owner', zone = 'UTC', limit = 500, cursor = 0 } = options
    const refusal = validateTimeRange(options)
    if (refusal) {
      return refusal
    }
    if (options.sort?.endsWith('distinctSeconds') && !isGroupedByOwner(by)) {
      return { refused: 'bad-field', field: 'sort', message: 'can be distinctSeconds only with by=owner or by=owner-day' }
    }

    const now = this.clock.vendor.now()
    await this.roomIndex.loadBroadcasts()
    // The vendor's clock may be ahead of its estimate, so a broadcast that has already ended can have an end time in the near future.
    const latestEnd = now + maxVendorClockLeadMs
    const to = options.to === undefined ? latestEnd : Math.min(Date.parse(options.to), latestEnd)
    let from = options.from === undefined ? -Infinity : Date.parse(options.from)
    // If the range might exceed `maxDays`, move its start forward to the earliest broadcast. Finding that broadcast is slow, so shorter
    // ranges skip this step.
    if (isGroupedByDay(by) && to - from >= maxDays * shortestDayMs) {
      // Subtract 1 ms, because a broadcast that ends exactly at `from` would otherwise not be counted.
      from = Math.max(from, (this.roomIndex.firstBroadcastStart() ?? now) - 1)
    }
    const periods = isGroupedByDay(by) ? splitByCalendar(from, to, 'day', zone, maxDays) : [{ key: '', from, to }]
    if (!periods) {
      return { refused: 'bad-field', field: 'from', message: `must be at most ${maxDays} days before the end of the period` }
    }

    // Fetch one extra item to detect whether there is another page.
    const totals = from < to ? await this.roomIndex.sumBroadcasts(by, periods, now, { ...options, skip: cursor, limit: limit + 1 }) : []
    const nextCursor = totals.length > limit ? String(cursor + limit) : null
    return {
      items: roundDurations(totals.slice(0, limit), options.wholeSeconds),
      nextCursor,
      ...explainEmptyResult(options, totals.length === 0),
    }
  }
}
