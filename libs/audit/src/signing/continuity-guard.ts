import type { Logger } from 'pino'
import { recheckOnLeader, type EventStore } from '#store'
import type { AuditLog } from '../log/audit-log.js'
import { LossDetector } from '../restores/loss-detector.js'
import type { RestoreRecord } from '../restore-record.js'
import { hasUnacknowledgedGaps, listUnacknowledgedRanges, type MissingEvents } from '../restores/scan-log.js'
import {
  waitForMerkleTreeOrThrow,
  describeInconsistency,
  findMismatches,
  UnacknowledgedLossError,
  type TreeHeadMismatch,
  type TreeHeadsBySource,
} from '../checkpoints/continuity.js'

/** Checks that the log still contains everything that was signed before. Every method can throw `StoreUnavailableError`. */
export class ContinuityGuard {
  readonly lossDetector: LossDetector
  private hasRebuiltTree = false

  /**
   * @param restore The latest restore record. Call `withRestore` whenever it changes.
   * @param replacementCount How many replacements of the log the Merkle tree is known to reflect.
   */
  constructor(
    private readonly store: EventStore,
    private readonly auditLog: AuditLog,
    readonly restore: RestoreRecord | undefined,
    private readonly logger: Logger,
    private replacementCount: number = store.logReplacements.count,
  ) {
    this.lossDetector = new LossDetector(store, auditLog)
  }

  /** Returns the guard for another restore record. The record can arrive with a restored log, for which the tree must still be rebuilt. */
  withRestore(restore: RestoreRecord | undefined): ContinuityGuard {
    return new ContinuityGuard(this.store, this.auditLog, restore, this.logger, this.replacementCount)
  }

  /**
   * Checks the Merkle tree against earlier tree heads (sizes and root hashes). On a mismatch, the tree is rebuilt once, in case its file
   * is merely corrupt or outdated. The result holds only until the caller's next I/O, during which the tree may be replaced.
   * @returns An error if the tree matches every head but events are missing from the store. Otherwise, undefined.
   * @throws UnacknowledgedLossError if the tree conflicts with one of the heads.
   * @throws CheckpointRefusedError if the tree is behind the log.
   */
  async checkContinuity(heads: TreeHeadsBySource): Promise<UnacknowledgedLossError | undefined> {
    await this.rebuildTreeIfRestored()
    // The sink can have a checkpoint that another instance has signed on a new leader.
    let [mismatch] = await recheckOnLeader(
      this.store,
      () => this.findMismatches(heads),
      (mismatches) => mismatches.length > 0 && !this.hasRebuiltTree,
    )
    if (mismatch && !this.hasRebuiltTree) {
      this.logger.warn(`The Merkle tree does not match a checkpoint and will be rebuilt from the event log: ${mismatch.description}`)
      await this.rebuildTree()
      mismatch = (await this.findMismatches(heads))[0]
    }
    const checkedFileId = this.auditLog.fileId()
    const loss = await this.lossDetector.check()
    if (this.auditLog.fileId() !== checkedFileId) {
      return this.checkContinuity(heads)
    }
    const createError = (): UnacknowledgedLossError => {
      const missingRanges = listUnacknowledgedRanges(loss, this.restore)
      return new UnacknowledgedLossError(describeInconsistency(mismatch?.description, missingRanges), missingRanges)
    }
    if (mismatch) {
      throw createError()
    }
    this.hasRebuiltTree = false
    return loss.hasOrphanedLeaves || hasUnacknowledgedGaps(loss, this.restore) ? createError() : undefined
  }

  /**
   * Returns the missing events and the checkpoints that no longer match. If the Merkle tree still contains events that were removed from
   * the store, the tree is rebuilt first.
   * @throws CheckpointRefusedError if the tree is behind the log.
   */
  async measureLoss(
    heads: TreeHeadsBySource,
  ): Promise<{ readonly missing: MissingEvents; readonly mismatches: readonly TreeHeadMismatch[] }> {
    this.lossDetector.invalidate()
    const missing = await this.lossDetector.check()
    if (missing.hasOrphanedLeaves) {
      await this.rebuildTree()
    }
    return { missing, mismatches: await this.findMismatches(heads) }
  }

  private async findMismatches(heads: TreeHeadsBySource): Promise<readonly TreeHeadMismatch[]> {
    await waitForMerkleTreeOrThrow(this.auditLog)
    return findMismatches(heads, this.auditLog.status().size, this.auditLog.root)
  }

  /** Until its projector notices a restore, the tree still has the lost events, and so it matches the lost checkpoints. */
  private async rebuildTreeIfRestored(): Promise<void> {
    await this.store.logReplacements.check()
    const count = this.store.logReplacements.count
    if (count !== this.replacementCount) {
      await this.rebuildTree()
      this.replacementCount = count
    }
  }

  private async rebuildTree(): Promise<void> {
    this.hasRebuiltTree = true
    await this.auditLog.rebuild()
  }
}
