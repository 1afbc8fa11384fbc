import { areBytesEqual, toBase64 } from '#audit/crypto'
import type { Checkpoint } from '#audit/verify'
import { selectsWholeRoom } from '../filter.js'
import { checkExportFooter } from './check-footer.js'
import { createFindingCollector, type FindingCollector } from './findings.js'
import type { RawLine } from './lines.js'
import { scanExport, type ScannedExport } from './scan-export.js'
import { verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'
import type { VerifierMessage } from './messages.js'

export interface VerifyExportOptions {
  readonly trust: TrustedKeyLookup
  /** An older checkpoint (signed note), of which the export must be the continuation. */
  readonly old?: string | undefined
  /** Accepts an export without a seal, from which lines may have been removed unnoticed. Default: no. */
  readonly allowUnsealed?: boolean | undefined
}

/** A note with its own line ends: files and clipboards change them, and lose the last. */
const asWritten = (note: string): string => `${note.replace(/\r{0,9}\n|\r/g, '\n').trim()}\n`

export type ExportVerdict = Awaited<ReturnType<typeof verifyExport>>

/**
 * Verifies an export line by line, in memory that grows by four bytes an event, more for an erased one, and a little for each stream. The verdict
 * rests on SHA-256 and on the signatures of root and seal; the list of leaves in the last line only shows where a file was
 * altered.
 */
export const verifyExport = async (lines: AsyncIterable<RawLine>, { trust, old, allowUnsealed = false }: VerifyExportOptions) => {
  const findings = createFindingCollector()
  const opened = old === undefined ? undefined : verifyTrustedCheckpoint(asWritten(old), trust, { code: 'older-checkpoint' })
  if (opened?.flaw) {
    findings.add(opened.flaw.kind, opened.flaw.sentence)
  }
  const older = opened?.flaw ? undefined : opened?.checkpoint

  const read = await scanExport(lines, findings, older?.size)
  const checkpoint = checkExportFooter(findings, read, trust, allowUnsealed)
  if (checkpoint && older) {
    checkContinuation(findings, read, checkpoint, older)
  }
  return {
    ok: findings.count() === 0,
    /** False for a file that has nothing of an export in it: then there was nothing to verify. */
    isExport: read.isExport,
    /** Faults by line, a hundred at the most. `count`: how many there are. */
    findings: findings.list(),
    count: findings.count(),
    events: read.events,
    filter: read.head?.filter ?? {},
    filtered: read.head?.filtered ?? false,
    checkpoint,
    notes: [...notesOn(read, older), ...read.erasures.notes()],
  }
}

const checkContinuation = (findings: FindingCollector, { head, olderRoot }: ScannedExport, now: Checkpoint, older: Checkpoint): void => {
  const { origin, size, root } = older
  if (now.origin !== origin) {
    return findings.add('origin', { code: 'older-of-another', values: { origin } })
  }
  if (now.size < size) {
    return findings.add('inconsistent', { code: 'events-lost', values: { older: size, size: now.size } })
  }
  // A filtered export does not show what the tree was before.
  const found = now.size === size ? now.root : head?.filtered ? root : olderRoot
  if (!found || !areBytesEqual(found, root)) {
    findings.add('inconsistent', { code: 'events-rewritten', values: { older: size } })
  }
}

/** Notes on the scope of a good verdict. */
const notesOn = ({ head, end, events }: ScannedExport, older: Checkpoint | undefined): VerifierMessage[] => {
  const isSealed = end?.seal !== undefined
  const notes: VerifierMessage[] = isSealed ? [] : [{ code: head?.filtered ? 'unsealed-filtered' : 'unsealed' }]
  if (!head?.filtered) {
    return older ? [...notes, { code: 'continues', values: { older: older.size } }] : notes
  }
  notes.push({ code: 'filtered' })
  if (selectsWholeRoom(head.filter) && events > 0) {
    notes.push({ code: 'whole-room', values: { last: events - 1 } })
  }
  if (isSealed) {
    notes.push({ code: 'sealed' })
    for (const note of head.notes ?? []) {
      notes.push({ code: 'of-this-room', values: { note } })
    }
  }
  if (older) {
    notes.push({ code: 'continuation-open' })
  }
  return notes
}

/** A verdict in sentences: the first says whether the export is verified. */
export const describeVerdict = ({
  ok,
  findings,
  count,
  events,
  filtered,
  filter,
  checkpoint,
  notes,
}: ExportVerdict): readonly VerifierMessage[] => {
  if (ok && checkpoint) {
    return [
      { code: filtered ? 'verified-filtered' : 'verified', values: { events, origin: checkpoint.origin, size: checkpoint.size } },
      { code: 'root', values: { root: toBase64(checkpoint.root) } },
      ...(filtered ? [{ code: 'filter', values: { filter: JSON.stringify(filter) } } as const] : []),
      ...notes,
    ]
  }
  return [
    { code: count === 1 ? 'one-wrong' : 'not-verified', values: { count } },
    ...findings.map(({ sentence }) => sentence),
    ...(count > findings.length ? [{ code: 'more', values: { count: count - findings.length } } as const] : []),
  ]
}
