import { areBytesEqual, toBase64 } from '#audit/crypto'
import type { Checkpoint } from '#audit/verify'
import { isRoomOnlyFilter } from '../filter.js'
import { checkExportFooter } from './check-footer.js'
import { createFindingCollector, type FindingCollector } from './findings.js'
import type { RawLine } from './lines.js'
import { scanExport, type ScannedExport } from './scan-export.js'
import { verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'
import type { VerifierMessage } from './messages.js'

export interface VerifyExportOptions {
  readonly trust: TrustedKeyLookup
  /** An older signed checkpoint. If it is provided, the export must be consistent with it. */
  readonly old?: string | undefined
  /** Accepts an export without a seal (signature), even though removed lines may then go undetected. Defaults to false. */
  readonly allowUnsealed?: boolean | undefined
}

/** Normalizes the line endings of a signed note. Editors and clipboards often convert them, or drop the final newline. */
const normalizeNote = (note: string): string => `${note.replace(/\r{0,9}\n|\r/g, '\n').trim()}\n`

export type ExportVerdict = Awaited<ReturnType<typeof verifyExport>>

/**
 * Verifies an export line by line. It uses four bytes of memory per event, plus a small amount per erased event and per stream. The result
 * depends only on SHA-256 and on the signatures of the checkpoint and the seal. The leaf hashes in the last line are used only to locate
 * an alteration.
 */
export const verifyExport = async (lines: AsyncIterable<RawLine>, { trust, old, allowUnsealed = false }: VerifyExportOptions) => {
  const findings = createFindingCollector()
  const olderResult = old === undefined ? undefined : verifyTrustedCheckpoint(normalizeNote(old), trust, { code: 'older-checkpoint' })
  if (olderResult?.flaw) {
    findings.add(olderResult.flaw.kind, olderResult.flaw.sentence)
  }
  const older = olderResult?.flaw ? undefined : olderResult?.checkpoint

  const scan = await scanExport(lines, findings, older?.size)
  const checkpoint = checkExportFooter(findings, scan, trust, allowUnsealed)
  if (checkpoint && older) {
    checkContinuation(findings, scan, checkpoint, older)
  }
  return {
    ok: findings.count() === 0,
    /** False if nothing in the file looks like an export, so there was nothing to verify. */
    isExport: scan.isExport,
    /** Up to 100 findings, sorted by line. `count` is the total number of findings. */
    findings: findings.list(),
    count: findings.count(),
    events: scan.events,
    filter: scan.head?.filter ?? {},
    filtered: scan.head?.filtered ?? false,
    checkpoint,
    notes: [...buildNotes(scan, older), ...scan.erasures.notes()],
  }
}

const checkContinuation = (
  findings: FindingCollector,
  { head, olderRoot }: ScannedExport,
  current: Checkpoint,
  older: Checkpoint,
): void => {
  const { origin, size, root } = older
  if (current.origin !== origin) {
    return findings.add('origin', { code: 'older-of-another', values: { origin } })
  }
  if (current.size < size) {
    return findings.add('inconsistent', { code: 'events-lost', values: { older: size, size: current.size } })
  }
  // A filtered export lacks the events needed to recompute the older checkpoint's root hash, so that comparison is skipped.
  const rootAtOlderSize = current.size === size ? current.root : head?.filtered ? root : olderRoot
  if (!rootAtOlderSize || !areBytesEqual(rootAtOlderSize, root)) {
    findings.add('inconsistent', { code: 'events-rewritten', values: { older: size } })
  }
}

/** Builds the notes that explain what a successful verification does and does not prove. */
const buildNotes = ({ head, end, events }: ScannedExport, older: Checkpoint | undefined): VerifierMessage[] => {
  const isSealed = end?.seal !== undefined
  const notes: VerifierMessage[] = isSealed ? [] : [{ code: head?.filtered ? 'unsealed-filtered' : 'unsealed' }]
  if (!head?.filtered) {
    return older ? [...notes, { code: 'continues', values: { older: older.size } }] : notes
  }
  notes.push({ code: 'filtered' })
  if (isRoomOnlyFilter(head.filter) && events > 0) {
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

/** Converts a verification result to messages. The first message says whether verification succeeded. */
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
