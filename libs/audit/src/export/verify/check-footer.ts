import { areBytesEqual } from '#audit/crypto'
import { decodeStrictBase64, verifyNote, type Checkpoint, type NoteVerifier } from '#audit/proofs'
import { formatLeafDigestLine, formatSealBody, findFirstLeafDifference, type ExportFooter } from '../format.js'
import type { FindingCollector } from './findings.js'
import type { ScannedExport } from './scan-export.js'
import { verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'

/**
 * Verifies the scanned export against its footer (the last line).
 * @returns The footer's checkpoint, even if it is untrusted, or undefined if there is none.
 */
export const checkExportFooter = (
  findings: FindingCollector,
  scan: ScannedExport,
  trust: TrustedKeyLookup,
  allowUnsealed: boolean,
): Checkpoint | undefined => {
  const { head, end, lastLine, events } = scan
  if (!end) {
    findings.add('truncated', { code: 'cut-off', values: { line: lastLine } })
    return undefined
  }
  if (end.events !== events) {
    findings.addLine('contradiction', lastLine, 'other-number', { said: end.events, events })
  }
  if (end.seal === undefined && !allowUnsealed) {
    findings.addLine('unsealed', lastLine, head?.sealed ? 'seal-lost' : 'seal-missing')
  }
  const { checkpoint, flaw } = verifyTrustedCheckpoint(end.checkpoint, trust, { code: 'checkpoint-in-line', values: { line: lastLine } })
  if (flaw) {
    findings.add(flaw.kind, flaw.sentence, { line: lastLine })
  }
  if (!checkpoint) {
    return undefined
  }
  for (const name of ['size', 'origin'] as const) {
    if (head?.[name] !== undefined && head[name] !== checkpoint[name]) {
      findings.addLine('contradiction', 1, `other-${name}`, { last: lastLine })
    }
  }
  if (!head?.filtered && !areBytesEqual(scan.root, checkpoint.root)) {
    findings.add('root', { code: 'other-root' })
  }
  // Skip the proofs if the header and the checkpoint disagree on the tree size. That mismatch has already been reported.
  const unproven = head?.filtered && head.size === checkpoint.size && scan.proofs.findFirstUnproven(checkpoint.root)
  if (unproven && !findings.hasLine(unproven.line)) {
    findings.addLine('proof', unproven.line, 'proof-altered', {}, unproven.eventId)
  }
  const matchesSeal = checkSeal(findings, { ...scan, end }, checkpoint, trust(checkpoint.origin))
  for (const line of scan.erasures.withoutRecord()) {
    if (!findings.hasLine(line)) {
      findings.addLine('altered', line, 'emptied')
    }
  }
  if (!matchesSeal && findings.count() === 0) {
    findings.add('altered', { code: 'not-as-sealed' })
  }
  return checkpoint
}

/**
 * Verifies the export's seal (signature), if present. Also reports the first event that does not match the footer's leaf hashes.
 * @param trusted The keys that may sign the seal.
 * @returns False if the seal has a valid signature but covers different content.
 */
const checkSeal = (
  findings: FindingCollector,
  { head, end, lastLine, events, lines, hints, root }: ScannedExport & { readonly end: ExportFooter },
  checkpoint: Checkpoint,
  trusted: readonly NoteVerifier[],
): boolean => {
  const seal = end.seal === undefined ? undefined : verifyNote(end.seal, trusted)
  if (seal && !seal.ok) {
    const code = seal.problem === 'no-known-key' ? 'other-key' : 'signature-altered'
    const what = { code: 'seal-in-line', values: { line: lastLine } } as const
    findings.add('key', { code, values: { what, keys: trusted.map(({ keyId }) => keyId).join(', ') } }, { line: lastLine })
  }
  // Decode strictly, because a different encoding of the same bytes is also an alteration.
  const listed = decodeStrictBase64(end.leaves ?? '')
  const difference = end.leaves === undefined || !listed ? undefined : findFirstLeafDifference(listed, hints)
  const matchesRoot = !head?.filtered && areBytesEqual(root, checkpoint.root)
  const isListAltered = !listed || (seal?.ok ? !seal.body.endsWith(formatLeafDigestLine(listed)) : difference !== undefined && matchesRoot)
  if (isListAltered) {
    findings.addLine('altered', lastLine, 'list-altered')
  } else if (difference) {
    const { kind, index } = difference
    const line = lastLine - events + index
    if (kind === 'removed') {
      findings.add(kind, { code: 'event-removed', values: { line, number: index + 1 } }, { line })
    } else if (kind !== 'altered' || !findings.hasLine(line)) {
      findings.addLine(kind, line, `event-${kind}`)
    }
  }
  return !seal?.ok || seal.body === formatSealBody(checkpoint, events, lines, hints)
}
