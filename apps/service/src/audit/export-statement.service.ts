import { Inject, Injectable } from '@nestjs/common'
import type { ExportFilter, LedgerStatement } from '#audit/export'
import type { RetentionService } from '#ledger'
import { Coverage } from '#ledger/coverage'
import type { CoverageGap } from '#room'
import { RETENTION } from '../erasure/tokens.js'

/** States what may be missing from the period of an export. */
@Injectable()
export class ExportStatementService {
  constructor(
    @Inject(RETENTION) private readonly retention: RetentionService,
    private readonly coverage: Coverage,
  ) {}

  /**
   * @param startedAt When a resumed export began. Anything later is left out, because it must reproduce its sealed first line.
   * @param relevantSince Also lists the gaps between this time and the period.
   */
  async describePeriod(period: Pick<ExportFilter, 'from' | 'to'>, startedAt?: string, relevantSince?: string): Promise<LedgerStatement> {
    const from = relevantSince !== undefined && relevantSince < (period.from ?? '') ? relevantSince : period.from
    const [{ since, gaps }] = await Promise.all([this.coverage.read({ ...period, from }), this.retention.refresh()])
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
    return gap
  }
  // The service was running at that time. A later crash only seems to be earlier, because its gap begins at the last report.
  return gap.from < time && gap.cause !== 'not-running' ? { ...gap, to: null } : undefined
}
