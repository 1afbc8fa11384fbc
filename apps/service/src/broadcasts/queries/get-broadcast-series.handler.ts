import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex, SeriesItem } from '#index'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { explainEmptyResult, type FilterHint } from '../../common/filter-hint.js'
import { Clock } from '../../infrastructure/clock.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { GetBroadcastSeriesDto } from '../dto/get-broadcast-series.dto.js'
import { maxSteps, seriesSteps, splitIntoSteps, type SeriesStep } from '../steps.js'
import { roundDurations } from '../whole-seconds.js'

export interface BroadcastSeries extends FilterHint {
  /** One item per step, including the steps without broadcasts. */
  readonly items: readonly SeriesItem[]
  /** The step that `step=auto` selected. */
  readonly step?: SeriesStep
}

export class GetBroadcastSeriesQuery extends Query<BroadcastSeries | ApiErrorResult> {
  constructor(readonly options: GetBroadcastSeriesDto) {
    super()
  }
}

@QueryHandler(GetBroadcastSeriesQuery)
export class GetBroadcastSeriesHandler implements IQueryHandler<GetBroadcastSeriesQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly clock: Clock,
  ) {}

  async execute({ options }: GetBroadcastSeriesQuery): Promise<BroadcastSeries | ApiErrorResult> {
    const { from, to, step, zone = 'UTC', wholeSeconds } = options
    const refusal = validateTimeRange(options)
    if (refusal) {
      return refusal
    }
    for (const candidate of step === 'auto' ? seriesSteps : [step]) {
      const steps = splitIntoSteps(Date.parse(from), Date.parse(to), candidate, zone)
      if (steps) {
        await this.roomIndex.loadBroadcasts()
        const items = roundDurations(await this.roomIndex.calculateBroadcastSeries(steps, this.clock.vendor.now(), options), wholeSeconds)
        const isEmpty = items.every(({ started, peakOpen }) => started + peakOpen === 0)
        return { items, ...(step === 'auto' && { step: candidate }), ...explainEmptyResult(options, isEmpty) }
      }
    }
    return {
      refused: 'bad-field',
      field: 'step',
      message: `must divide the period into at most ${maxSteps} steps. Use a longer step or a shorter period`,
    }
  }
}
