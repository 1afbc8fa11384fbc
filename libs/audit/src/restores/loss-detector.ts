import type { EventStore, RecordedEvent } from '#store'
import type { AuditLog } from '../log/audit-log.js'
import { waitForMerkleTreeOrThrow } from '../checkpoints/continuity.js'
import { noMissingEvents, scanAuditedStreams, type MissingEvents } from './scan-log.js'

export interface LossReport extends MissingEvents {
  /** True if the Merkle tree has leaves whose events are no longer in the store. */
  readonly hasOrphanedLeaves: boolean
}

const noLoss: LossReport = { ...noMissingEvents, hasOrphanedLeaves: false }

/**
 * Detects events that were deleted from the store. Deleted events remain in the Merkle tree, so detecting them requires a scan of the
 * whole log. The result is cached until the next EventStoreDB scavenge.
 */
export class LossDetector {
  private cached: { readonly scavenge: string | undefined; readonly report: LossReport } | undefined = {
    scavenge: undefined,
    report: noLoss,
  }

  constructor(
    private readonly store: EventStore,
    private readonly auditLog: AuditLog,
  ) {}

  /** Returns true if the next `check` has to scan the log. */
  async isOutdated(): Promise<boolean> {
    const scavenge = await this.store.lastScavenge()
    return !this.cached || this.cached.scavenge !== scavenge
  }

  /**
   * @throws CheckpointRefusedError if the Merkle tree does not catch up with the log
   * @throws StoreUnavailableError
   */
  async check(): Promise<LossReport> {
    const scavenge = await this.store.lastScavenge()
    if (!this.cached || this.cached.scavenge !== scavenge) {
      this.cached = { scavenge, report: await this.scan() }
    }
    return this.cached.report
  }

  /** Makes the next `check` scan the log. */
  invalidate(): void {
    this.cached = undefined
  }

  private async scan(): Promise<LossReport> {
    const { store, auditLog } = this
    const { version } = store.invalidation
    const sizeBeforeScan = auditLog.status().size
    let count = 0
    let lastEvent: RecordedEvent | undefined
    const missing = await scanAuditedStreams(store, auditLog.streams, (event) => {
      count += 1
      lastEvent = event
    })
    await waitForMerkleTreeOrThrow(auditLog)
    // Scan again if an erasure ran during the scan. An erasure renames streams, which can make revisions appear to be missing.
    if (store.invalidation.isOutdated(version)) {
      return this.scan()
    }
    const lastIndex = (lastEvent && auditLog.indexOf(lastEvent.id)) ?? -1
    return { ...missing, hasOrphanedLeaves: sizeBeforeScan > count || lastIndex >= count }
  }
}
