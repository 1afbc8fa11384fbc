import { createSha256Hasher, toBase64 } from '#audit/crypto'
import { toCanonicalJson, signNote } from '#audit'
import { hasExportFilter, type ExportFilter } from '../filter.js'
import { formatExportRow, formatSealBody, createLeafHintList, type ExportFooter, type ExportHeader } from '../format.js'
import { selectLeaves, type ExportRequest, type ExportSource } from './select-leaves.js'

/** The event to continue after is not in the export. */
export class ResumePointNotFound extends Error {
  override readonly name = 'UnknownPlace'
}

/**
 * Writes an export as NDJSON, a line at a time, each with its line break. It holds four bytes an event in memory.
 * @throws LedgerAltered, ErasedSince before the last line, so that what was given by then is recognised as a part
 * @throws UnknownPlace when `after` is not in it
 */
export async function* writeNdjson(source: ExportSource, request: ExportRequest): AsyncGenerator<string> {
  const { filter, checkpoint, signer, notes = [], after } = request
  const { size, origin } = checkpoint
  const lines = createSha256Hasher()
  const hints = createLeafHintList()
  const finished = (line: string): string => {
    lines.update(line).update('\n')
    return `${line}\n`
  }

  // Each erasure begins in this stream.
  const [erasure] = await Array.fromAsync(source.store.readStream('erasures', { limit: 1 }))
  const head: ExportHeader = {
    roomLedgerExport: erasure && (source.log.indexOf(erasure.id) ?? size) < size ? 2 : 1,
    filtered: hasExportFilter(filter),
    filter: JSON.parse(toCanonicalJson(filter)) as ExportFilter,
    size,
    origin,
    ...(signer && { sealed: true }),
    ...(notes.length > 0 && { notes: notes.map(({ text }) => text) }),
  }
  const first = finished(JSON.stringify(head))
  let isAfter = after === undefined
  if (isAfter) {
    yield first
  }
  // Leaves that the reader already has are written again: the last line covers all of them.
  for await (const { index, event, leaf, leafHash } of selectLeaves(source, request, true)) {
    const proof = head.filtered && { index, proof: source.log.inclusion(index, size).map((node) => node.toString('base64')) }
    const line = finished(formatExportRow({ ...leaf, ...proof }))
    hints.add(leafHash)
    if (isAfter) {
      yield line
    } else {
      isAfter = event.id === after
    }
  }
  if (!isAfter) {
    throw new ResumePointNotFound('the event to continue after is not in this export')
  }

  const events = hints.count()
  const end: ExportFooter = {
    checkpoint: checkpoint.note,
    events,
    leaves: toBase64(hints.bytes()),
    ...(signer && { seal: signNote(formatSealBody(checkpoint, events, lines.digest(), hints.bytes()), signer) }),
  }
  yield `${JSON.stringify(end)}\n`
}
