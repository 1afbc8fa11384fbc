import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex, SeriesItem } from '#index'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { GetBroadcastSeriesDto } from '../dto/get-broadcast-series.dto.js'
import { maxSteps, splitIntoSteps } from '../steps.js'
import { roundDurations } from '../whole-seconds.js'

export interface BroadcastSeries {
  /** One item per step, including the steps without broadcasts. */
  readonly items: readonly SeriesItem[]
}

export class GetBroadcastSeriesQuery extends Query<BroadcastSeries | ApiErrorResult> {
  constructor(readonly options: GetBroadcastSeriesDto) {
    super()
  }
}

@QueryHandler(GetBroadcastSeriesQuery)
export class GetBroadcastSeriesHandler implements IQueryHandler<GetBroadcastSeriesQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options }: GetBroadcastSeriesQuery): Promise<BroadcastSeries | ApiErrorResult> {
    const { from, to, step, zone = 'UTC', wholeSeconds } = options
    const refusal = validateTimeRange(options)
    if (refusal) {
      return refusal
    }
    const steps = splitIntoSteps(Date.parse(from), Date.parse(to), step, zone)
    if (!steps) {
      return {
        refused: 'bad-field',
        field: 'step',
        message: `must divide the period into at most ${maxSteps} steps. Use a longer step or a shorter period`,
      }
    }
    await this.roomIndex.loadBroadcasts()
    return { items: roundDurations(await this.roomIndex.calculateBroadcastSeries(steps, Date.now(), options), wholeSeconds) }
  }
}
