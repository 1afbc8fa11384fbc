import type { RecordedEvent } from '#store/event'

// The record of an acknowledged restore, as specified in docs/reference/audit-format.md. This code also runs in browsers.

export const restoresStream = 'restores'
export const restoreEventType = 'RestoreAcknowledged'

/** Consecutive events of one stream that are no longer in the log. */
export type MissingEventRange = {
  readonly stream: string
  /** The revision of the first missing event. */
  readonly from: number
  /** The revision of the last missing event, or null if the whole stream is gone and its length is unknown. */
  readonly to: number | null
}

/** A signed checkpoint that the log no longer extends. */
export type LostCheckpoint = {
  readonly size: number
  /** The root hash in base64. */
  readonly root: string
  /** The checkpoint in the C2SP signed note format. */
  readonly note: string
}

/** The credential or person who acknowledged a restore. */
export type RestoreRequester = { readonly kind: string; readonly id: string; readonly onBehalfOf?: string }

/**
 * The data of a `RestoreAcknowledged` event. The hashes that signing depends on are in hex, because an erasure replaces whole words, and
 * base64 contains word boundaries.
 */
export type RestoreData = {
  /** Restores are numbered from 1. A number is skipped if its record was itself lost in a later restore. */
  readonly number: number
  /** Absent if an erasure removed it. */
  readonly reason?: string
  readonly requestedBy: RestoreRequester
  /** The largest checkpoint that the log no longer extends, or null if none is known. */
  readonly checkpoint: LostCheckpoint | null
  /** The root hashes of all checkpoints that were found to conflict with the log. */
  readonly lostRoots: readonly string[]
  /** The size of a checkpoint that the log still extends. The restore did not affect that checkpoint or any smaller one. */
  readonly intactSize: number
  /** The size and root hash of the log that was acknowledged. All later checkpoints must extend it. */
  readonly logSize: number
  readonly logRoot: string
  /** The events that the store had removed, up to a limit. `omittedRanges` counts the ranges beyond that limit. */
  readonly missingEvents: readonly MissingEventRange[]
  readonly omittedRanges: number
  /** The number of revisions that the remaining streams skip. */
  readonly skippedRevisions: number
}

export type RestoreRecord = RestoreData & {
  readonly eventId: string
  readonly revision: number
  readonly recordedAt: string
  readonly isErased: boolean
}

/** Returns undefined for any other event, including one that another program wrote to the same stream. */
export const parseRestoreRecord = (event: Omit<RecordedEvent, 'position'>): RestoreRecord | undefined => {
  const { id, stream, revision, type, metadata } = event
  if (stream !== restoresStream || type !== restoreEventType) {
    return undefined
  }
  const data = event.data as Partial<RestoreData>
  const isValid =
    [data.number, data.intactSize, data.logSize].every(Number.isSafeInteger) &&
    typeof data.logRoot === 'string' &&
    typeof data.requestedBy?.id === 'string' &&
    Array.isArray(data.lostRoots) &&
    isMissingEventList(data.missingEvents)
  if (!isValid) {
    return undefined
  }
  return { ...(data as RestoreData), eventId: id, revision, recordedAt: String(metadata['recordedAt']), isErased: 'erasure' in metadata }
}

export const isMissingEventList = (value: unknown): boolean =>
  Array.isArray(value) &&
  value.every(
    (range: Partial<MissingEventRange> | null) =>
      typeof range?.stream === 'string' && Number.isSafeInteger(range.from) && (range.to === null || Number.isSafeInteger(range.to)),
  )

/** Returns true if the record lists every event of the range as missing. */
export const listsMissingRange = ({ missingEvents }: RestoreRecord, { stream, from, to }: MissingEventRange): boolean =>
  missingEvents.some((listed) => listed.stream === stream && listed.from <= from && (listed.to ?? Infinity) >= (to ?? Infinity))
