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

/** A signed checkpoint that the log is no longer consistent with. */
export type LostCheckpoint = {
  readonly size: number
  /** The root hash in base64. */
  readonly root: string
  /** The checkpoint in the C2SP signed note format. */
  readonly note: string
}

/** The credential or person who acknowledged a restore. */
export type RestoreRequester = { readonly kind: string; readonly id: string; readonly name?: string; readonly onBehalfOf?: string }

/**
 * The data of a `RestoreAcknowledged` event. Hashes that the signer relies on are stored in hex rather than base64. The reason is that an
 * erasure replaces an account ID wherever it appears as a whole word, and part of a base64 string could look like such a word.
 */
export type RestoreData = {
  /**
   * The restore's sequence number, starting at 1. Numbers can be skipped, because restoring an older backup discards newer restore
   * records.
   */
  readonly number: number
  /** The reason given for the restore. It is omitted if an erasure has removed it. */
  readonly reason?: string
  readonly requestedBy: RestoreRequester
  /** The largest checkpoint that no longer matches the log, or null if none is known. */
  readonly checkpoint: LostCheckpoint | null
  /** The root hashes of all checkpoints that were found to conflict with the log. */
  readonly lostRoots: readonly string[]
  /** The size of a checkpoint that still matches the log. Checkpoints up to this size were not affected by the restore. */
  readonly intactSize: number
  /** The log's size and root hash when the restore was acknowledged. All later checkpoints must be consistent with them. */
  readonly logSize: number
  readonly logRoot: string
  /**
   * The ranges of events that were deleted from the store. If the list was truncated, `omittedRanges` is the number of ranges left out.
   */
  readonly missingEvents: readonly MissingEventRange[]
  readonly omittedRanges: number
  /** The total number of revisions that are missing from streams that still exist. */
  readonly skippedRevisions: number
}

export type RestoreRecord = RestoreData & {
  readonly eventId: string
  readonly revision: number
  readonly recordedAt: string
  readonly isErased: boolean
}

/**
 * Parses a restore record. Returns undefined if the event is not a valid record, such as an event that another program wrote to the
 * stream.
 */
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
export const isRangeRecordedAsMissing = ({ missingEvents }: RestoreRecord, { stream, from, to }: MissingEventRange): boolean =>
  missingEvents.some((listed) => listed.stream === stream && listed.from <= from && (listed.to ?? Infinity) >= (to ?? Infinity))

const maxNamedRanges = 10

/** Names missing events for an error message, such as "revisions 0 to 3 of room-a, all events of room-b". */
export const describeMissingRanges = (ranges: readonly MissingEventRange[]): string => {
  const names = ranges.slice(0, maxNamedRanges).map(({ stream, from, to }) => {
    if (to === null) {
      return `all events of ${stream}`
    }
    return from === to ? `revision ${from} of ${stream}` : `revisions ${from} to ${to} of ${stream}`
  })
  return ranges.length > maxNamedRanges ? `${names.join(', ')}, and ${ranges.length - maxNamedRanges} more ranges` : names.join(', ')
}
