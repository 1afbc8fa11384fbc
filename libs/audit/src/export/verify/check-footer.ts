import { areBytesEqual } from '#audit/crypto'
import { decodeStrictBase64, verifyNote, type Checkpoint, type NoteVerifier } from '#audit/verify'
import { formatLeavesLine, formatSealBody, findFirstLeafDifference, type ExportFooter } from '../format.js'
import type { FindingCollector } from './findings.js'
import type { ScannedExport } from './scan-export.js'
import { verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'

/** Checks what was read against the last line. @returns the checkpoint in it, trusted or not; undefined when there is none */
export const checkExportFooter = (
  findings: FindingCollector,
  read: ScannedExport,
  trust: TrustedKeyLookup,
  allowUnsealed: boolean,
): Checkpoint | undefined => {
  const { head, end, lastLine, events } = read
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
  if (!head?.filtered && !areBytesEqual(read.root, checkpoint.root)) {
    findings.add('root', { code: 'other-root' })
  }
  // No proof can be read with the wrong size, for which the first line is named.
  const wrong = head?.filtered && head.size === checkpoint.size && read.proofs.firstNotUnder(checkpoint.root)
  if (wrong && !findings.hasLine(wrong.line)) {
    findings.addLine('proof', wrong.line, 'proof-altered', {}, wrong.eventId)
  }
  const isAsSealed = checkSeal(findings, { ...read, end }, checkpoint, trust(checkpoint.origin))
  for (const line of read.erasures.withoutRecord()) {
    if (!findings.hasLine(line)) {
      findings.addLine('altered', line, 'emptied')
    }
  }
  if (!isAsSealed && findings.count() === 0) {
    findings.add('altered', { code: 'not-as-sealed' })
  }
  return checkpoint
}

/**
 * Checks the seal, if there is one, and names the first event that is not the one that the last line lists there.
 * @param trusted the keys that can seal
 * @returns false when a valid seal is of other lines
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
  // Any other spelling of the same bytes is an alteration too.
  const listed = decodeStrictBase64(end.leaves ?? '')
  const difference = end.leaves === undefined || !listed ? undefined : findFirstLeafDifference(listed, hints)
  const isProved = !head?.filtered && areBytesEqual(root, checkpoint.root)
  const isListAltered = !listed || (seal?.ok ? !seal.body.endsWith(formatLeavesLine(listed)) : difference !== undefined && isProved)
  if (isListAltered) {
    findings.addLine('altered', lastLine, 'list-altered')
  } else if (difference) {
    const { kind, place } = difference
    const line = lastLine - events + place
    if (kind === 'removed') {
      findings.add(kind, { code: 'event-removed', values: { line, number: place + 1 } }, { line })
    } else if (kind !== 'altered' || !findings.hasLine(line)) {
      findings.addLine(kind, line, `event-${kind}`)
    }
  }
  return !seal?.ok || seal.body === formatSealBody(checkpoint, events, lines, hints)
}
