import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Page } from '#ledger'
import { Coverage, toTimeSpan } from '#ledger/coverage'
import { isBriefRestart } from '#room'
import { decodeListCursor, encodeListCursor } from '#store'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { ListCoverageGapsDto } from '../dto/list-coverage-gaps.dto.js'
import { presentGap, type ListedCoverageGap } from '../gap.presenter.js'

export interface CoveragePage extends Page<ListedCoverageGap> {
  /** When coverage was first recorded. Earlier time, including imported history, is unknown rather than covered. */
  readonly since: string | null
}

export class ListCoverageGapsQuery extends Query<CoveragePage | ApiErrorResult> {
  constructor(readonly options: ListCoverageGapsDto) {
    super()
  }
}

@QueryHandler(ListCoverageGapsQuery)
export class ListCoverageGapsHandler implements IQueryHandler<ListCoverageGapsQuery> {
  constructor(private readonly coverage: Coverage) {}

  async execute({ options }: ListCoverageGapsQuery): Promise<CoveragePage | ApiErrorResult> {
    const { limit = defaultPageSize, cursor, briefRestarts = true } = options
    const refusal = validateTimeRange(options)
    if (refusal) {
      return refusal
    }
    // The cursor is the sort key rather than an offset, because a gap can disappear between two pages.
    const after = cursor === undefined ? ([-Infinity, ''] as const) : decodeListCursor(cursor, ['count', 'text'])
    if (!after) {
      return { refused: 'bad-cursor' }
    }
    const [afterTime, afterCause] = after
    await this.coverage.catchUp()
    const gaps = this.coverage
      .findGaps(toTimeSpan(options))
      .filter((gap) => briefRestarts || !isBriefRestart(gap))
      .filter(({ from, cause }) => from > afterTime || (from === afterTime && cause > afterCause))
    const last = gaps.length > limit ? gaps[limit - 1] : undefined
    return {
      since: this.coverage.since,
      items: (await this.coverage.describeGaps(gaps.slice(0, limit))).map(presentGap),
      nextCursor: last ? encodeListCursor(last.from, last.cause) : null,
    }
  }
}
