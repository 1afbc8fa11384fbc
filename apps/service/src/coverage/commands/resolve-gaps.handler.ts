import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { AccessLog } from '#ledger'
import { Coverage, statementRoutes, toTimeSpan } from '#ledger/coverage'
import type { Requester } from '#platform'
import { ACCESS_LOG } from '../../audit/tokens.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { ResolveGapsDto } from '../dto/declarations.dto.js'
import { presentGap, type ListedCoverageGap } from '../gap.presenter.js'

export interface ResolvedGaps {
  /** A gap that was already resolved keeps its first resolution. */
  readonly items: readonly ListedCoverageGap[]
}

export class ResolveGapsCommand extends Command<ResolvedGaps | ApiErrorResult> {
  constructor(
    readonly resolution: ResolveGapsDto,
    readonly requester: Requester,
    readonly requestId: string,
  ) {
    super()
  }
}

const path = statementRoutes.resolved

@CommandHandler(ResolveGapsCommand)
export class ResolveGapsHandler implements ICommandHandler<ResolveGapsCommand> {
  constructor(
    @Inject(ACCESS_LOG) private readonly accessLog: AccessLog,
    private readonly coverage: Coverage,
  ) {}

  async execute({ resolution, requester, requestId }: ResolveGapsCommand): Promise<ResolvedGaps | ApiErrorResult> {
    const { from, to, reason } = resolution
    const refusal = validateTimeRange(resolution)
    if (refusal) {
      return refusal
    }
    const period = toTimeSpan(resolution)
    await this.coverage.catchUp()
    const gaps = this.coverage.findEndedGaps(period)
    if (gaps.length === 0) {
      return { refused: 'no-gap-to-resolve', overlapping: this.coverage.findGaps(period).length }
    }
    const unresolved = gaps.filter(({ resolvedAt }) => resolvedAt === undefined)
    if (unresolved.length > 0) {
      // Only this entry says who resolved the gaps and why, so it comes first.
      await this.accessLog.record({
        method: 'POST',
        route: path,
        path,
        query: { from, to, reason },
        requestId,
        requestedBy: { ...requester },
      })
      await this.coverage.resolveGaps(period, unresolved)
    }
    const resolved = this.coverage.findEndedGaps(period).filter(({ resolvedAt }) => resolvedAt !== undefined)
    return { items: (await this.coverage.describeGaps(resolved)).map(presentGap) }
  }
}
