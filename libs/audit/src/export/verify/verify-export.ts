import { areBytesEqual, asBytes } from '#audit/crypto'
import { decodeStrictBase64, getKeyFingerprint, verifyConsistencyProof, type Checkpoint } from '#audit/proofs'
import { isRoomOnlyFilter } from '../../event-filter.js'
import type { ExportHeader } from '../format.js'
import { parseStatement } from '../statement.js'
import { checkExportFooter } from './check-footer.js'
import { CheckpointComparer } from './comparison/compare-checkpoint.js'
import type { ListedErasure } from './comparison/erasure-list.js'
import { createFindingCollector, type FindingCollector } from './findings.js'
import type { RawLine } from './lines.js'
import { explainMismatchWithRestore, addRestoreAsPossibleCause, buildRestoreNotes, describeRange } from './restores.js'
import { getRoomStream, scanExport, type ScannedExport } from './scan-export.js'
import { verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'
import type { VerifierMessage } from './messages.js'

export interface VerifyExportOptions {
  readonly trust: TrustedKeyLookup
  /** An older signed checkpoint. If it is provided, the export must be consistent with it. */
  readonly old?: string | undefined
  /** True if `old` came with the export, so that the sender chose it. */
  readonly isOldEnclosed?: boolean | undefined
  /** Accepts an export without a seal (signature), even though removed lines may then go undetected. Defaults to false. */
  readonly allowUnsealed?: boolean | undefined
}

/** Undoes what editors, email, and clipboards do to a signed checkpoint's line endings, spaces, and blank lines. */
export const normalizeNote = (note: string): string => {
  const lines = note.split(/[\r\n]/).map((line) => line.trim().replaceAll(/\s+/g, ' '))
  return `${lines.filter(Boolean).join('\n').replace('\n\u2014 ', '\n\n\u2014 ')}\n`
}

export type ExportVerdict = ReturnType<typeof toVerdict>

/**
 * Verifies an export line by line. It uses four bytes of memory per event, plus a small amount per stream and per event that is erased or
 * that the older checkpoint covers, and a bounded amount for the owner changes. Whether the export is verified depends only on SHA-256 and
 * on the signatures of the checkpoint and the seal.
 * The leaf hashes in the last line are used only to locate an alteration.
 */
export const verifyExport = async (lines: AsyncIterable<RawLine>, options: VerifyExportOptions): Promise<ExportVerdict> => {
  const { trust, old, isOldEnclosed = false, allowUnsealed = false } = options
  const findings = createFindingCollector()
  const olderResult = old === undefined ? undefined : verifyTrustedCheckpoint(normalizeNote(old), trust, { code: 'older-checkpoint' })
  if (olderResult?.flaw) {
    findings.add(olderResult.flaw.kind, olderResult.flaw.sentence)
  }
  const older = olderResult?.flaw ? undefined : olderResult?.checkpoint

  const scan = await scanExport(lines, findings, { comparer: older && new CheckpointComparer(older.size) })
  const checkpoint = checkWholeFile(findings, scan, trust, allowUnsealed)
  if (checkpoint && older) {
    checkContinuation(findings, scan, checkpoint, older)
  }
  return toVerdict(findings, scan, { trust, checkpoint, older, isOldEnclosed })
}

/** Runs the checks that need the last line, and returns the file's checkpoint. */
export const checkWholeFile: typeof checkExportFooter = (findings, scan, trust, allowUnsealed) => {
  const checkpoint = checkExportFooter(findings, scan, trust, allowUnsealed)
  for (const range of scan.head?.missingEvents ?? []) {
    findings.add('missing', { code: 'loss-unacknowledged', values: { range: describeRange(range) } })
  }
  return checkpoint
}

export interface EarlierExportSummary {
  readonly erasures: readonly ListedErasure[]
  /** The number of events that only the earlier export has. */
  readonly leftOut: number
  /** Set if the two exports have different filters. */
  readonly filterNote: VerifierMessage | undefined
}

interface VerdictContext {
  readonly trust: TrustedKeyLookup
  readonly checkpoint: Checkpoint | undefined
  readonly older: Checkpoint | undefined
  readonly isOldEnclosed: boolean
  readonly earlier?: EarlierExportSummary
}

export const toVerdict = (findings: FindingCollector, scan: ScannedExport, context: VerdictContext) => {
  const { trust, checkpoint, older, isOldEnclosed, earlier } = context
  const ok = findings.count() === 0
  const statement = parseStatement(ok && scan.end?.seal !== undefined ? (scan.head?.notes ?? []) : [])
  const comparison = ok ? scan.comparer?.finish() : undefined
  return {
    ok,
    /** False if nothing in the file looks like an export, so there was nothing to verify. */
    isExport: scan.isExport,
    /** Up to 100 findings, sorted by line. `count` is the total number of findings. */
    findings: findings.list(),
    count: findings.count(),
    events: scan.events,
    filter: scan.head?.filter ?? {},
    filtered: scan.head?.filtered ?? false,
    checkpoint,
    notes: [...buildNotes(scan, older), ...scan.erasures.notes(comparison?.summary.emptied)],
    /** Empty unless the export is verified and sealed. */
    statement,
    /** The fingerprint of the provided key. Its successors are not named, because anyone can endorse a genuine key as their successor. */
    fingerprint: ok && checkpoint ? getKeyFingerprint(trust(checkpoint.origin)[0]!) : undefined,
    /** Present only if the export is verified. */
    ownerChanges: ok ? scan.ownerChanges.summarize(scan.head!.filter, statement, comparison) : undefined,
    /** Present only if the export is verified against an older checkpoint. */
    comparison: comparison && { ...comparison.summary, size: older!.size, isEnclosed: isOldEnclosed },
    /** Present only if the export was compared with an earlier export. */
    earlier,
  }
}

export const checkContinuation = (findings: FindingCollector, scan: ScannedExport, current: Checkpoint, older: Checkpoint): void => {
  const { origin, size } = older
  if (current.origin !== origin) {
    return findings.add('origin', { code: 'older-of-another', values: { origin } })
  }
  if (current.size < size) {
    const problem = { code: 'events-lost', values: { older: size, size: current.size } } as const
    return findings.add('inconsistent', explainMismatchWithRestore(problem, size, scan.restores))
  }
  const isConsistent = extendsCheckpoint(scan, current, older)
  if (isConsistent === undefined) {
    const problem = { code: 'not-compared', values: { older: size } } as const
    findings.add('not-compared', addRestoreAsPossibleCause(problem, older, scan.restores))
  } else if (!isConsistent) {
    findings.add('inconsistent', explainMismatchWithRestore({ code: 'events-rewritten', values: { older: size } }, size, scan.restores))
  }
}

/**
 * Returns true if the export is consistent with the older checkpoint. Returns undefined if a filtered export lacks the proof needed to
 * check this.
 */
const extendsCheckpoint = ({ head, olderRoot }: ScannedExport, current: Checkpoint, older: Checkpoint): boolean | undefined => {
  if (current.size === older.size) {
    return areBytesEqual(current.root, older.root)
  }
  if (!head?.filtered) {
    return olderRoot !== undefined && areBytesEqual(olderRoot, older.root)
  }
  if (head.consistentWith?.size !== older.size) {
    return undefined
  }
  const proof = head.consistentWith.proof.map((hash) => decodeStrictBase64(hash) ?? asBytes(new Uint8Array()))
  return verifyConsistencyProof({ from: older.size, to: current.size, fromRoot: older.root, toRoot: current.root, proof })
}

/** Builds the notes that explain what a successful verification does and does not prove. */
const buildNotes = (scan: ScannedExport, older: Checkpoint | undefined): VerifierMessage[] => {
  const { head, end } = scan
  const notes: VerifierMessage[] = end?.seal === undefined ? [{ code: head?.filtered ? 'unsealed-filtered' : 'unsealed' }] : []
  if (head?.filtered) {
    notes.push(...buildFilterNotes(scan, head))
  }
  if (older) {
    notes.push({ code: 'continues', values: { older: older.size } })
  }
  if (head?.missingEvents) {
    notes.push({ code: 'loss-elsewhere' })
  }
  return [...notes, ...buildRestoreNotes(scan.restores, getRoomStream(head))]
}

const buildFilterNotes = ({ end, hasAcknowledgedGaps, lastRoomRevision }: ScannedExport, head: ExportHeader): VerifierMessage[] => {
  const notes: VerifierMessage[] = [{ code: 'filtered' }]
  if (isRoomOnlyFilter(head.filter) && lastRoomRevision !== undefined) {
    notes.push(hasAcknowledgedGaps ? { code: 'room-with-gaps' } : { code: 'whole-room', values: { last: lastRoomRevision } })
  }
  if (end?.seal !== undefined) {
    notes.push({ code: 'sealed' })
  }
  return notes
}
