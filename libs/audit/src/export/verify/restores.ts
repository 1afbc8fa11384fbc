import { formatCredential } from '#room'
import { toBase64 } from '#audit/crypto'
import { isRangeRecordedAsMissing, type Checkpoint, type MissingEventRange, type RestoreRecord } from '#audit/proofs'
import type { VerifierMessage } from './messages.js'

/** The maximum number of missing event ranges to list individually for each restore in the verification report. */
const maxNamedRanges = 20

/** Returns true if the restore record accounts for this range of missing events. */
export const isAcknowledgedGap = (gap: MissingEventRange, restore: RestoreRecord): boolean => {
  // The record's list of missing events is unreliable if it was truncated, or if an erasure may have changed its stream names. Accept any
  // range in that case.
  const hasIncompleteList = restore.omittedRanges > 0 || (restore.isErased && restore.skippedRevisions > 0)
  return hasIncompleteList || isRangeRecordedAsMissing(restore, gap)
}

export const describeRange = ({ stream, from, to }: MissingEventRange): VerifierMessage =>
  to === null ? { code: 'whole-stream', values: { stream } } : { code: 'revision-range', values: { stream, from, to } }

const describeRestore = ({ number, requestedBy, recordedAt, reason = '(erased)' }: RestoreRecord): VerifierMessage => ({
  code: 'restore',
  values: { number, by: formatCredential(requestedBy), date: recordedAt, reason },
})

/**
 * Extends a checkpoint mismatch message with the restore that may have caused the mismatch. Returns the message unchanged if no restore
 * could have affected a checkpoint of that size.
 */
export const explainMismatchWithRestore = (
  problem: VerifierMessage,
  olderSize: number,
  restores: readonly RestoreRecord[],
): VerifierMessage => {
  const candidates = restores.filter(({ intactSize }) => intactSize < olderSize)
  const cause = candidates.find(({ checkpoint }) => olderSize <= (checkpoint?.size ?? Infinity))
  const restore = cause ?? candidates.at(-1)
  if (!restore) {
    return problem
  }
  return { code: cause ? 'lost-in-restore' : 'maybe-lost-in-restore', values: { problem, restore: describeRestore(restore) } }
}

/**
 * Extends the message that says an older checkpoint could not be compared, by naming the restore in which that checkpoint may have been
 * lost. The loss is certain only if the restore record names that exact checkpoint, because a checkpoint of a similar size may have been
 * signed after the restore.
 */
export const addRestoreAsPossibleCause = (
  problem: VerifierMessage,
  older: Checkpoint,
  restores: readonly RestoreRecord[],
): VerifierMessage => {
  const cause = restores.find(({ checkpoint }) => checkpoint?.root === toBase64(older.root))
  const restore =
    cause ?? restores.find(({ intactSize, checkpoint }) => intactSize < older.size && older.size <= (checkpoint?.size ?? Infinity))
  if (!restore) {
    return problem
  }
  return { code: cause ? 'lost-in-restore' : 'maybe-lost-in-restore', values: { problem, restore: describeRestore(restore) } }
}

/**
 * Builds the report messages for each restore and for the events that are permanently missing.
 * @param roomStream The stream of the exported room, if any. That room's missing events are listed first.
 */
export const buildRestoreNotes = (restores: readonly RestoreRecord[], roomStream: string | undefined): VerifierMessage[] =>
  restores.flatMap((restore, index) => {
    const { number, checkpoint, missingEvents, omittedRanges } = restore
    const previous = restores[index - 1]
    const newRanges = missingEvents
      .filter((range) => !previous || !isRangeRecordedAsMissing(previous, range))
      .toSorted((a, b) => Number(b.stream === roomStream) - Number(a.stream === roomStream))
    const notes: VerifierMessage[] = [
      { code: checkpoint ? 'restored-without' : 'restored', values: { restore: describeRestore(restore), size: checkpoint?.size ?? 0 } },
    ]
    for (const range of newRanges.slice(0, maxNamedRanges)) {
      notes.push({ code: 'lost-permanently', values: { range: describeRange(range), number } })
    }
    const unnamedCount = Math.max(0, newRanges.length - maxNamedRanges) + omittedRanges
    if (unnamedCount > 0) {
      notes.push({ code: 'more-lost-permanently', values: { count: unnamedCount, number } })
    }
    return notes
  })
