import type { LostCheckpoint, MissingEventRange, RestoreRecord, RestoreRequester } from '#audit'

/**
 * The record of an acknowledged loss of events.
 * @schemaName Restore
 */
export interface PresentedRestore {
  /** Counts the restores from 1. After restore N, the files in the sink are named `checkpoint-SIZE.N.txt`. */
  readonly number: number
  /** The ID of the `RestoreAcknowledged` event in the audit log. */
  readonly eventId: string
  readonly acknowledgedAt: string
  readonly acknowledgedBy: RestoreRequester
  /** Null if an erasure removed it. */
  readonly reason: string | null
  /** The largest signed checkpoint that the log no longer extends, or null if none is known. */
  readonly checkpoint: LostCheckpoint | null
  /** Checkpoints up to this size were not affected. */
  readonly intactSize: number
  /** The events that EventStoreDB had removed in a scavenge. At most 2,000 ranges are listed. */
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
