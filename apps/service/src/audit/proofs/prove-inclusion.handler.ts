import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { Deadline } from '#async'
import type { AuditLog, CheckpointStream } from '#audit'
import { isRefusal } from '#ledger'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { AUDIT_LOG } from '../../infrastructure/tokens.js'
import { CheckpointsService } from './checkpoints.service.js'
import { EventLookupService } from './event-lookup.service.js'
import { CHECKPOINT_STREAM } from '../tokens.js'
import { checkTreeSize } from '../validation.js'

/** An RFC 6962 inclusion proof. Hashes are in base64. */
export interface InclusionProof {
  readonly eventId: string
  /** The zero-based index of the event in the log. */
  readonly index: number
  readonly size: number
  readonly leafHash: string
  readonly proof: readonly string[]
  readonly root: string
  /** The signed checkpoint for this tree size, or null if none was signed at this size. */
  readonly checkpoint: string | null
}

export class ProveInclusionQuery extends Query<InclusionProof | ApiErrorResult> {
  constructor(
    readonly eventId: string,
    readonly size: number | undefined,
    readonly deadline: Deadline,
  ) {
    super()
  }
}

@QueryHandler(ProveInclusionQuery)
export class ProveInclusionHandler implements IQueryHandler<ProveInclusionQuery> {
  constructor(
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(CHECKPOINT_STREAM) private readonly checkpointStream: CheckpointStream,
    private readonly checkpoints: CheckpointsService,
    private readonly eventLookup: EventLookupService,
  ) {}

  async execute({ eventId, size: requestedSize, deadline }: ProveInclusionQuery): Promise<InclusionProof | ApiErrorResult> {
    const index = await this.eventLookup.findLeafIndex(eventId, deadline)
    if (isRefusal(index)) {
      return index
    }
    const size = requestedSize ?? (await this.checkpoints.findSizeIncluding(index))
    if (isRefusal(size)) {
      return size
    }
    const refusal =
      (await this.checkpoints.waitForTree(size)) ??
      checkTreeSize('size', size, {
        min: index + 1,
        max: this.auditLog.status().size,
        reasonForMin: 'smaller trees do not include the event',
      })
    if (refusal) {
      return refusal
    }
    const root = this.auditLog.root(size)
    const checkpoint = await this.checkpointStream.ofSize(size)
    return {
      eventId,
      index,
      size,
      leafHash: this.auditLog.leafHash(index).toString('base64'),
      proof: this.auditLog.inclusion(index, size).map((hash) => hash.toString('base64')),
      root: root.toString('base64'),
      checkpoint: checkpoint?.root.equals(root) ? checkpoint.note : null,
    }
  }
}
