import { readFirstOwnEvent } from '#store'
import { createSha256Hasher, toBase64 } from '#audit/crypto'
import { toCanonicalJson, signNote, type MissingEventRange } from '#audit'
import { toRoomStreamName } from '#room'
import { hasExportFilter, type ExportFilter } from '../../event-filter.js'
import { formatExportRow, formatSealBody, createLeafHashPrefixCollector, type ExportFooter, type ExportHeader } from '../format.js'
import { formatStatement } from '../statement.js'
import { readEventsForExport, type ExportRequest, type ExportSource } from './select-leaves.js'

/** Thrown if the client asks to resume after an event that is not in the export. */
export class ResumePointNotFoundError extends Error {
  override readonly name = 'ResumePointNotFoundError'
}

/**
 * Writes an export as NDJSON, one line at a time, including the line breaks. It uses four bytes of memory per event. Errors are thrown
 * before the last line is written, so the partial output is recognizable as incomplete.
 * @throws LedgerAlteredError
 * @throws ErasedAfterCheckpointError
 * @throws ResumePointNotFoundError if `after` is not in the export.
 */
export async function* writeNdjson(source: ExportSource, request: ExportRequest): AsyncGenerator<string> {
  const { filter, checkpoint, signer, statement = {}, after, consistentWith, missingEvents } = request
  const { size, origin } = checkpoint
  const notes = [...(request.notes ?? []).map(({ text }) => text), ...formatStatement(statement)]
  const hasher = createSha256Hasher()
  const hints = createLeafHashPrefixCollector()
  const hashAndTerminate = (line: string): string => {
    hasher.update(line).update('\n')
    return `${line}\n`
  }

  // Check whether the ledger has had an erasure. Every erasure begins by appending an event to this stream.
  const erasure = await readFirstOwnEvent(source.store, 'erasures')
  const head: ExportHeader = {
    roomLedgerExport: erasure && (source.log.indexOf(erasure.id) ?? size) < size ? 2 : 1,
    filtered: hasExportFilter(filter),
    filter: JSON.parse(toCanonicalJson(filter)) as ExportFilter,
    size,
    origin,
    ...(signer && { sealed: true }),
    ...(notes.length > 0 && { notes }),
    ...(consistentWith !== undefined && hasExportFilter(filter) && { consistentWith: proveConsistency(source, consistentWith, size) }),
    ...(missingEvents && { missingEvents: selectMissingEvents(missingEvents, filter) }),
  }
  const headerLine = hashAndTerminate(JSON.stringify(head))
  let isPastResumePoint = after === undefined
  if (isPastResumePoint) {
    yield headerLine
  }
  // When resuming, still generate and hash the lines that the client already has, because the footer's signature covers every line.
  for await (const { index, event, leaf, leafHash } of readEventsForExport(source, request, true)) {
    const proof = head.filtered && { index, proof: source.log.inclusion(index, size).map((node) => node.toString('base64')) }
    const line = hashAndTerminate(formatExportRow({ ...leaf, ...proof }))
    hints.add(leafHash)
    if (isPastResumePoint) {
      yield line
    } else {
      isPastResumePoint = event.id === after
    }
  }
  if (!isPastResumePoint) {
    throw new ResumePointNotFoundError('Cannot resume the export, because it does not contain the event specified by `after`')
  }

  const events = hints.count()
  const end: ExportFooter = {
    checkpoint: checkpoint.note,
    events,
    leaves: toBase64(hints.bytes()),
    ...(signer && { seal: signNote(formatSealBody(checkpoint, events, hasher.digest(), hints.bytes()), signer) }),
  }
  yield `${JSON.stringify(end)}\n`
}

/**
 * Builds the consistency proof for an older checkpoint. The proof is empty if that checkpoint is larger than the log, which can happen
 * after a backup is restored. The verifier then reports the mismatch.
 */
const proveConsistency = ({ log }: ExportSource, olderSize: number, size: number): ExportHeader['consistentWith'] => ({
  size: olderSize,
  proof: olderSize > size ? [] : log.consistency(olderSize, size).map((node) => node.toString('base64')),
})

/**
 * Returns the missing event ranges that could affect this export. Only the room filter is applied, because the content of the missing
 * events is unknown.
 */
const selectMissingEvents = (ranges: readonly MissingEventRange[], { roomId }: ExportFilter): readonly MissingEventRange[] =>
  ranges.filter(({ stream }) => roomId === undefined || stream === toRoomStreamName(roomId))
