import { Inject, Injectable } from '@nestjs/common'
import type { ExportFilter, LedgerStatement } from '#audit/export'
import type { RetentionService } from '#ledger'
import { RETENTION } from '../erasure/tokens.js'

/** States what may be missing from the period of an export. */
@Injectable()
export class ExportStatementService {
  constructor(@Inject(RETENTION) private readonly retention: RetentionService) {}

  async describePeriod({ from = '' }: Pick<ExportFilter, 'from' | 'to'>, _startedAt: string): Promise<LedgerStatement> {
    await this.retention.refresh()
    const cutoff = this.retention.expiredBefore()
    return { expiredBefore: cutoff !== undefined && from < cutoff ? cutoff : undefined }
  }
}
