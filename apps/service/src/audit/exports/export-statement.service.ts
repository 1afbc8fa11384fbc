import { Inject, Injectable } from '@nestjs/common'
import type { ExportFilter, LedgerStatement } from '#audit/export'
import type { RetentionService } from '#ledger'
import { Coverage } from '#ledger/coverage'
import type { CoverageGap } from '#room'
import { RETENTION } from '../../erasure/tokens.js'

interface StatementOptions {
  /** When the first export at this checkpoint began. Later periods are left out, so that the sealed first line can be reproduced. */
  readonly startedAt: string | undefined
  /** When a resumed export began. Gaps that became known later are left out, even if they lie in the past. */
  readonly knownAt: string | undefined
  /** Also lists the gaps between this time and the period. */
  readonly relevantSince: string | undefined
}

/** States what may be missing from the period of an export. */
@Injectable()
export class ExportStatementService {
  constructor(
    @Inject(RETENTION) private readonly retention: RetentionService,
    private readonly coverage: Coverage,
  ) {}

  async describePeriod(period: Pick<ExportFilter, 'from' | 'to'>, options: StatementOptions): Promise<LedgerStatement> {
    const { startedAt, knownAt, relevantSince } = options
    const from = relevantSince !== undefined && relevantSince < (period.from ?? '') ? relevantSince : period.from
    const [{ since, gaps }] = await Promise.all([this.coverage.read({ ...period, from }, knownAt), this.retention.refresh()])
    const cutoff = this.retention.expiredBefore()
    return {
      coverageSince: since !== null && since <= (startedAt ?? since) ? since : undefined,
      gaps: startedAt === undefined ? gaps : gaps.flatMap((gap) => getGapAsOf(gap, startedAt) ?? []),
      expiredBefore: cutoff !== undefined && (period.from ?? '') < cutoff ? cutoff : undefined,
    }
  }
}

const getGapAsOf = (gap: CoverageGap, time: string): CoverageGap | undefined => {
  if (gap.to !== null && gap.to <= time) {
    return gap.resolution && gap.resolution.at > time ? { ...gap, resolution: undefined } : gap
  }
  // The service was running at that time. A later crash only seems to be earlier, because its gap begins at the last report.
  return gap.from < time && gap.cause !== 'not-running' ? { ...gap, to: null, resolution: undefined } : undefined
}
