import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { AuditLog } from '#audit'
import { isRefusal } from '#ledger'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { AUDIT_LOG } from '../../infrastructure/tokens.js'
import { CheckpointsService } from './checkpoints.service.js'
import { checkTreeSize } from '../validation.js'

/** An RFC 6962 consistency proof. Hashes are in base64. */
export interface ConsistencyProof {
  /** The size of the earlier tree. */
  readonly from: number
  /** The size of the later tree. */
  readonly to: number
  readonly fromRoot: string
  readonly toRoot: string
  readonly proof: readonly string[]
}

export class ProveConsistencyQuery extends Query<ConsistencyProof | ApiErrorResult> {
  constructor(
    readonly fromSize: number | undefined,
    readonly toSize: number | undefined,
  ) {
    super()
  }
}

@QueryHandler(ProveConsistencyQuery)
export class ProveConsistencyHandler implements IQueryHandler<ProveConsistencyQuery> {
  constructor(
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    private readonly checkpoints: CheckpointsService,
  ) {}

  async execute({ fromSize: from, toSize }: ProveConsistencyQuery): Promise<ConsistencyProof | ApiErrorResult> {
    if (from === undefined) {
      return { refused: 'out-of-range', field: 'from', message: 'is required. Set it to the size of an earlier checkpoint' }
    }
    const to = toSize ?? (await this.checkpoints.findSizeIncluding(0))
    if (isRefusal(to)) {
      return to
    }
    const refusal =
      (await this.checkpoints.waitForTree(to)) ??
      checkTreeSize('to', to, { min: 1, max: this.auditLog.status().size, reasonForMin: 'the tree has no more events' })
    if (refusal) {
      return refusal
    }
    if (from > to) {
      return { refused: 'out-of-range', field: 'from', message: `must be from 1 to ${to}, the size of the later tree` }
    }
    return {
      from,
      to,
      fromRoot: this.auditLog.root(from).toString('base64'),
      toRoot: this.auditLog.root(to).toString('base64'),
      proof: this.auditLog.consistency(from, to).map((hash) => hash.toString('base64')),
    }
  }
}
