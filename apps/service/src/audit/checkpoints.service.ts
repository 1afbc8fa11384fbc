import { Inject, Injectable } from '@nestjs/common'
import { type AuditLog, type CheckpointSigner, CheckpointRefusedError, type CheckpointStream, type SignedCheckpoint } from '#audit'
import { isRefusal } from '#ledger'
import type { ApiErrorResult } from '../common/errors/refusals.js'
import { AUDIT_LOG } from '../infrastructure/tokens.js'
import { CHECKPOINT_SIGNER, CHECKPOINT_STREAM } from './tokens.js'

/** How long to wait for the Merkle tree to reach the size of a checkpoint. */
const catchUpTimeoutMs = 10_000

/** Finds or signs the checkpoint that a proof, export, or report is based on. */
@Injectable()
export class CheckpointsService {
  constructor(
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
    @Inject(CHECKPOINT_STREAM) private readonly checkpointStream: CheckpointStream,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
  ) {}

  /** Signs a checkpoint of the whole log, or returns the reason why it could not be signed. */
  async signNow(): Promise<SignedCheckpoint | ApiErrorResult> {
    try {
      return await this.signer.checkpointNow()
    } catch (error) {
      if (error instanceof CheckpointRefusedError) {
        return { refused: 'no-checkpoint', kind: error.kind, reason: error.message }
      }
      throw error
    }
  }

  /** Returns the latest checkpoint, signing one if none exists. Returns an error result if the log contradicts an earlier checkpoint. */
  async findLatest(): Promise<SignedCheckpoint | ApiErrorResult> {
    const { refused } = this.signer.status()
    if (refused?.kind === 'inconsistent') {
      return { refused: 'no-checkpoint', ...refused }
    }
    return (await this.checkpointStream.last()) ?? this.signNow()
  }

  /** Returns the size of a checkpoint that includes the leaf. Signs a new checkpoint if the latest one does not include it. */
  async findSizeIncluding(leafIndex: number): Promise<number | ApiErrorResult> {
    const latest = await this.checkpointStream.last()
    if (latest && latest.size > leafIndex) {
      return latest.size
    }
    const checkpoint = await this.signNow()
    return isRefusal(checkpoint) ? checkpoint : checkpoint.size
  }

  /** Returns the checkpoint of exactly this size, after verifying that the Merkle tree still matches it. */
  async findBySize(size: number): Promise<SignedCheckpoint | ApiErrorResult> {
    const checkpoint = await this.checkpointStream.ofSize(size)
    if (!checkpoint) {
      return {
        refused: 'bad-field',
        field: 'size',
        message: 'is not the size of any checkpoint. GET /v1/audit/checkpoints lists the checkpoints',
      }
    }
    // After a restart, the tree may still be reading the log.
    if (this.auditLog.status().size < size && !(await this.auditLog.catchUp(catchUpTimeoutMs))) {
      return { refused: 'tree-behind' }
    }
    if (this.auditLog.status().size < size || !this.auditLog.root(size).equals(checkpoint.root)) {
      return { refused: 'tree-altered', size }
    }
    return checkpoint
  }
}
