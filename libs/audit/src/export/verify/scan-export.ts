import { createSha256Hasher, areBytesEqual, sha256, asBytes, type Bytes } from '#audit/crypto'
import { createIncrementalTree, decodeStrictBase64, hashLeaf, hashSize, computeRootFromProof } from '#audit/verify'
import { hasExportFilter, selectsWholeRoom, createExportSelector } from '../filter.js'
import { supportedExportVersions, createLeafHintList, type ExportFooter, type ExportHeader, type ExportRow } from '../format.js'
import { createErasureTracker } from './erasures.js'
import type { FindingCollector, ExportFindingKind } from './findings.js'
import type { RawLine } from './lines.js'
import { looksLikeExportLine, parseExportLine, type ParsedExportLine } from './parse-line.js'
import type { VerifierMessageCode, VerifierMessage } from './messages.js'

/** The content of the file, for checks that need all of it. */
export type ScannedExport = Awaited<ReturnType<typeof scanExport>>

/** Reads all lines once, and finds what each line shows by itself. @param olderSize events under the older checkpoint, if there is one */
export const scanExport = async (lines: AsyncIterable<RawLine>, findings: FindingCollector, olderSize?: number) => {
  const sum = createSha256Hasher()
  const proofs = createProofs()
  const erasures = createErasureTracker()
  const hints = createLeafHintList()
  const tree = createIncrementalTree()
  let olderRoot = olderSize === 0 ? tree.root() : undefined
  let head: ExportHeader | undefined
  let end: ExportFooter | undefined
  let checkRow = createRowCheck(head)
  let lastLine = 0
  let isExport = false
  for await (const { bytes } of lines) {
    if (end) {
      findings.addLine('trailing', lastLine + 1, 'lines-after-the-last')
      break
    }
    lastLine += 1
    isExport ||= looksLikeExportLine(bytes)
    const line = parseExportLine(bytes)
    if (line.is === 'end') {
      end = line.end
      continue
    }
    sum.update(bytes).update('\n')
    if (lastLine === 1) {
      head = headOf(line, findings)
      checkRow = createRowCheck(head)
      if (line.is !== 'row') {
        continue
      }
    }
    if (line.is === 'row') {
      const { row } = line
      const flaw = checkRow(row)
      if (line.flaw !== undefined) {
        findings.addLine('altered', lastLine, line.flaw, {}, row.content.id)
      } else if (flaw) {
        findings.addLine(flaw.kind, lastLine, flaw.code, flaw.values, row.content.id)
      }
      if (head?.filtered) {
        proofs.follow(lastLine, row, head.size!)
      }
      if (row.erasure !== undefined) {
        erasures.addErased(lastLine, sha256(line.content))
      }
      erasures.addRecord(row.content)
    } else {
      findings.addLine('altered', lastLine, 'no-event', { why: line.is === 'head' ? { code: 'is-first-line' } : line.why })
    }
    const leafHash = line.is === 'row' ? hashLeaf(line.row.leaf) : noLeaf
    hints.add(leafHash)
    tree.append(leafHash)
    if (tree.size() === olderSize) {
      olderRoot = tree.root()
    }
  }
  return {
    /** Undefined when the first line is missing or was altered. */
    head,
    end,
    lastLine,
    /** Some line is, or was once, one of an export; an empty file may be the beginning of one. */
    isExport: isExport || lastLine === 0,
    /** SHA-256 over every byte before the last line. */
    lines: sum.digest(),
    events: hints.count(),
    hints: hints.bytes(),
    root: tree.root(),
    olderRoot,
    proofs,
    erasures,
  }
}

const headOf = (line: Exclude<ParsedExportLine, { is: 'end' }>, findings: FindingCollector): ExportHeader | undefined => {
  if (line.is === 'row') {
    findings.addLine('removed', 1, 'first-line-removed')
  }
  if (line.is === 'unreadable') {
    findings.addLine('altered', 1, 'no-first-line', { why: line.why })
  }
  if (line.is !== 'head') {
    return undefined
  }
  const { roomLedgerExport: version, filtered, filter, size } = line.head
  // No proof can be read without the size of the tree.
  if (filtered !== hasExportFilter(filter) || (filtered && size === undefined)) {
    findings.addLine('contradiction', 1, 'first-line-altered')
  }
  if (!supportedExportVersions.includes(version)) {
    findings.addLine('not-an-export', 1, 'other-version', { version, readable: supportedExportVersions.join(', ') })
  }
  return line.head
}

/** Stands for the leaf of a line that cannot be read, so that the others keep their places. */
const noLeaf = asBytes(new Uint8Array(hashSize).fill(0xff))

/**
 * Follows the proofs of a filtered export. The right root is known only at the end; until then it is enough to remember the
 * first event, and the first one whose proof leads elsewhere.
 */
const createProofs = () => {
  let first: { readonly line: number; readonly eventId: string; readonly root: Bytes | undefined } | undefined
  let other: typeof first
  return {
    /** @param size of the tree that the proof is for */
    follow: (line: number, { leaf, content, index = -1, proof = [] }: ExportRow, size: number): void => {
      const nodes = proof.map((node) => decodeStrictBase64(node) ?? asBytes(new Uint8Array()))
      const proven = { line, eventId: content.id, root: computeRootFromProof(index, size, hashLeaf(leaf), nodes) }
      first ??= proven
      if (!proven.root || !first.root || !areBytesEqual(first.root, proven.root)) {
        other ??= proven
      }
    },
    /** The first event that is not proved to be under this root; undefined when all are. */
    firstNotUnder: (root: Uint8Array) => (first?.root && areBytesEqual(first.root, root) ? other : first),
  }
}

/** A fault of a line, as `Findings.addLine` takes it. */
interface Flaw {
  readonly kind: ExportFindingKind
  readonly code: VerifierMessageCode
  readonly values?: VerifierMessage['values']
}

/**
 * Finds what is wrong with an event, by itself or after those before it.
 * @param head undefined when the first line is missing or was altered
 * @returns a function that is given each event in turn
 */
const createRowCheck = (head: ExportHeader | undefined): ((row: ExportRow) => Flaw | undefined) => {
  const selection = createExportSelector(head?.filter ?? {})
  const hasWholeStreams = !head?.filtered || selectsWholeRoom(head.filter)
  const nextRevisions = new Map<string, number>()
  let lastIndex = -1
  return ({ content, index, proof }) => {
    const { stream, revision } = content
    const expected = hasWholeStreams ? (nextRevisions.get(stream) ?? 0) : revision
    if (hasWholeStreams) {
      nextRevisions.set(stream, revision + 1)
    }
    const flaw =
      revision === expected ? undefined : ({ kind: 'revision', code: 'other-revision', values: { revision, stream, expected } } as const)
    if (!head) {
      return flaw
    }
    if ((index !== undefined) !== head.filtered || (proof !== undefined) !== head.filtered) {
      return { kind: 'altered', code: head.filtered ? 'proof-missing' : 'proof-added' }
    }
    if (!selection.takes(content)) {
      return { kind: 'filter', code: 'other-filter' }
    }
    const isMoved = index !== undefined && index <= lastIndex
    lastIndex = index ?? lastIndex
    return isMoved ? { kind: 'moved', code: 'place-altered' } : flaw
  }
}
