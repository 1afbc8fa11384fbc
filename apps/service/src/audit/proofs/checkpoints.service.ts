import { Inject, Injectable } from '@nestjs/common'
import {
  type AuditLog,
  type CheckpointSigner,
  CheckpointRefusedError,
  type CheckpointStream,
  type MissingEventRange,
  type SignedCheckpoint,
  toSigningRefusal,
} from '#audit'
import { isRefusal } from '#ledger'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { AUDIT_LOG, CHECKPOINT_SIGNER } from '../../infrastructure/tokens.js'
import { CHECKPOINT_STREAM } from '../tokens.js'

/** How long to wait for the Merkle tree to reach the size of a checkpoint. */
const catchUpTimeoutMs = 10_000

/** Converts a `CheckpointRefusedError` to an API error result, and rethrows any other error. */
export const toSigningError = (error: unknown): ApiErrorResult => {
  if (!(error instanceof CheckpointRefusedError)) {
    throw error
  }
  const { kind, reason, remedy } = toSigningRefusal(error)
  return { refused: 'no-checkpoint', kind, reason, remedy }
}

/** Returns true if no checkpoint can be signed because the log conflicts with an earlier checkpoint, or the sink is unreadable. */
export const isSigningSuspended = (result: ApiErrorResult): boolean =>
  result.refused === 'no-checkpoint' && (result.kind === 'inconsistent' || result.kind === 'sink-away')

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
      return toSigningError(error)
    }
  }

  /** Returns the latest checkpoint, signing one if none exists. Returns an error result if the log contradicts an earlier checkpoint. */
  async findLatest(): Promise<SignedCheckpoint | ApiErrorResult> {
    await this.signer.waitForFirstCheck(catchUpTimeoutMs)
    const { refused } = this.signer.status()
    // Signing stopped because events were lost. Try to sign again, because an administrator may have acknowledged the loss on another
    // instance.
    if (refused?.kind === 'inconsistent') {
      return this.signNow()
    }
    return (await this.checkpointStream.last()) ?? this.signNow()
  }

  /**
   * Returns the last checkpoint that was signed before events were removed from the store. It can still be used to prove the remaining
   * events. Returns undefined if no events are missing, or if the Merkle tree no longer matches the checkpoint.
   */
  async findLastBeforeLoss(): Promise<SignedCheckpoint | undefined> {
    const { last } = this.signer.status()
    if (!last || !this.listMissingEvents()) {
      return undefined
    }
    const checkpoint = await this.findBySize(last.size)
    return isRefusal(checkpoint) ? undefined : checkpoint
  }

  /**
   * Returns the ranges of events that are missing from the store. Returns undefined if there are none, or if an administrator has
   * acknowledged the loss.
   */
  listMissingEvents(): readonly MissingEventRange[] | undefined {
    const missingEvents = this.signer.status().refused?.missingEvents
    return missingEvents?.length ? missingEvents : undefined
  }

  /** Makes the signer search the log for missing events before it signs again. */
  suspectLoss(): void {
    this.signer.suspectLoss()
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

  /** Waits until the Merkle tree has `size` leaves or has read the whole log. After a restart or a rebuild, it may still be reading. */
  async waitForTree(size: number): Promise<ApiErrorResult | undefined> {
    const isReady = this.auditLog.status().size >= size || (await this.auditLog.catchUp(catchUpTimeoutMs))
    return isReady ? undefined : { refused: 'tree-behind' }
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
    const refusal = await this.waitForTree(size)
    if (refusal) {
      return refusal
    }
    if (this.auditLog.status().size < size || !this.auditLog.root(size).equals(checkpoint.root)) {
      return { refused: 'tree-altered', size }
    }
    return checkpoint
  }
}
