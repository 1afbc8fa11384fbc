import { createSum, toBase64 } from '#audit/crypto'
import { canonicalJson, hashLeaf, leafOf, signNote, type Signer } from '#audit'
import { isFiltered, type ExportFilter } from '../filter.js'
import { rowLine, sealBody, createHints, type ExportEnd, type ExportHead } from '../format.js'
import { csvHeader, csvLine } from './csv.js'
import { hasErasures, selectLeaves, type ExportSource } from './select-leaves.js'

interface ExportRequest {
  readonly filter: ExportFilter
  /** The tree that the export is made at, and that its last line proves it against. */
  readonly checkpoint: { readonly size: number; readonly note: string; readonly origin: string }
  /** Seals the export; without a seal, the ledger does not vouch for the filter. */
  readonly signer?: Signer | undefined
  /** Gaps in the knowledge about the room of this export, each with the event that shows it. */
  readonly notes?: readonly { readonly eventId: string; readonly text: string }[] | undefined
  /** Id of an event of this export: only what comes after it is given, without the first line. */
  readonly after?: string | undefined
}

/** The store does not return what was put into the tree: it was altered since, or the tree is of another log. */
export class LedgerAltered extends Error {
  override readonly name = 'LedgerAltered'
}

/** The event to continue after is not in the export. */
export class UnknownPlace extends Error {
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
  const lines = createSum()
  const hints = createHints()
  const finished = (line: string): string => {
    lines.update(line).update('\n')
    return `${line}\n`
  }

  const head: ExportHead = {
    roomLedgerExport: (await hasErasures(source, size)) ? 2 : 1,
    filtered: isFiltered(filter),
    filter: JSON.parse(canonicalJson(filter)) as ExportFilter,
    size,
    origin,
    ...(signer && { sealed: true }),
    ...(notes.length > 0 && { notes: notes.map(({ text }) => text) }),
  }
  const first = finished(JSON.stringify(head))
  let isAfter = after === undefined
  if (isAfter) yield first
  // Leaves that the reader already has are written again: the last line covers all of them.
  for await (const { index, event, leaf, leafHash } of checkedLeaves(source, request, true)) {
    const proof = head.filtered && { index, proof: source.log.inclusion(index, size).map((node) => node.toString('base64')) }
    const line = finished(rowLine({ ...leaf, ...proof }))
    hints.add(leafHash)
    if (isAfter) yield line
    else isAfter = event.id === after
  }
  if (!isAfter) throw new UnknownPlace('the event to continue after is not in this export')

  const events = hints.count()
  const end: ExportEnd = {
    checkpoint: checkpoint.note,
    events,
    leaves: toBase64(hints.bytes()),
    ...(signer && { seal: signNote(sealBody(checkpoint, events, lines.digest(), hints.bytes()), signer) }),
  }
  yield `${JSON.stringify(end)}\n`
}

/**
 * Writes an export as CSV, a line at a time. It proves nothing: that is what NDJSON is for.
 * @param bom for programs that take a file without a byte order mark for something other than UTF-8
 */
export async function* writeCsv(source: ExportSource, request: ExportRequest, bom?: boolean): AsyncGenerator<string> {
  yield csvHeader(bom)
  const notes = Map.groupBy(request.notes ?? [], ({ eventId }) => eventId)
  for await (const { index, event, leaf, leafHash } of checkedLeaves(source, request)) {
    const texts = notes.get(event.id)?.map(({ text }) => text) ?? []
    if (leaf.erasure !== undefined) texts.push(`Erased by the erasure ${leaf.erasure}.`)
    yield csvLine({ index, event }, leafHash.toString('base64'), texts.join(' ') || undefined)
  }
}

/** @throws LedgerAltered, ErasedSince */
async function* checkedLeaves(source: ExportSource, { filter, checkpoint }: ExportRequest, isProof = false) {
  let next = 0
  for await (const { index, event } of selectLeaves(source, checkpoint.size, filter, isProof)) {
    const leaf = leafOf(event)
    const leafHash = hashLeaf(leaf.leaf)
    if (!leafHash.equals(source.log.leafHash(index)))
      throw new LedgerAltered(`event ${event.id} is not what was put into the tree at place ${index}`)
    next = index + 1
    yield { index, event, leaf, leafHash }
  }
  if (!isFiltered(filter) && next !== checkpoint.size)
    throw new LedgerAltered(`the log has ${next} events where the tree has ${checkpoint.size}`)
}
