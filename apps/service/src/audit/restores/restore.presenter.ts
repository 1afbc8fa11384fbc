import type { LostCheckpoint, MissingEventRange, RestoreRecord, RestoreRequester } from '#audit'

/**
 * A record that events were lost, for example when a backup was restored, and that an administrator acknowledged the loss.
 * @schemaName Restore
 */
export interface PresentedRestore {
  /** The sequence number of the restore, starting at 1. After restore N, checkpoint copies are named `checkpoint-SIZE.N.txt`. */
  readonly number: number
  /** The ID of the `RestoreAcknowledged` event in the audit log. */
  readonly eventId: string
  readonly acknowledgedAt: string
  readonly acknowledgedBy: RestoreRequester
  /** The administrator's explanation of the loss, or null if it was removed when personal data was erased. */
  readonly reason: string | null
  /** The largest signed checkpoint that is no longer consistent with the log, or null if none is known. */
  readonly checkpoint: LostCheckpoint | null
  /** The tree size up to which checkpoints were not affected by the loss. */
  readonly intactSize: number
  /** The ranges of events that an EventStoreDB scavenge had permanently removed. At most 2,000 ranges are listed. */
  readonly missingEvents: readonly MissingEventRange[]
}

export const presentRestore = (restore: RestoreRecord): PresentedRestore => ({
  number: restore.number,
  eventId: restore.eventId,
  acknowledgedAt: restore.recordedAt,
  acknowledgedBy: restore.requestedBy,
  reason: restore.reason ?? null,
  checkpoint: restore.checkpoint,
  intactSize: restore.intactSize,
  missingEvents: restore.missingEvents,
})
