import { createSha256Hasher, areBytesEqual, sha256, asBytes, type Bytes } from '#audit/crypto'
import {
  createIncrementalTree,
  decodeStrictBase64,
  hashLeaf,
  hashSize,
  computeRootFromProof,
  parseRestoreRecord,
  restoresStream,
  type MissingEventRange,
  type RestoreRecord,
} from '#audit/proofs'
import { toRoomStreamName } from '#room'
import { hasExportFilter, isRoomOnlyFilter, createExportSelector } from '../../event-filter.js'
import { supportedExportVersions, createLeafHashPrefixCollector, type ExportFooter, type ExportHeader, type ExportRow } from '../format.js'
import type { CheckpointComparer } from './comparison/compare-checkpoint.js'
import { createErasureTracker } from './erasures.js'
import type { FindingCollector, ExportFindingKind } from './findings.js'
import type { RawLine } from './lines.js'
import { createOwnerChangeCollector } from './owner-changes.js'
import { looksLikeExportLine, parseExportLine, type ParsedExportLine } from './parse-line.js'
import { isAcknowledgedGap } from './restores.js'
import type { VerifierMessageCode, VerifierMessage } from './messages.js'

/** A summary of the whole file, for the checks that cannot be done line by line. */
export type ScannedExport = Awaited<ReturnType<typeof scanExport>>

export interface ScannedRow {
  readonly head: ExportHeader | undefined
  readonly line: number
  /** The index of the event's leaf in the log. */
  readonly index: number
  readonly row: ExportRow
  /** The event as canonical JSON. */
  readonly content: string
}

interface ScanOptions {
  /** Receives each event, if there is an older checkpoint to compare the export with. */
  readonly comparer?: CheckpointComparer | undefined
  /** Default: true. */
  readonly listsOwners?: boolean
}

/** Reads every line once, and reports the problems that can be detected in a single line. */
export const scanExport = async (lines: AsyncIterable<RawLine>, findings: FindingCollector, options: ScanOptions) => {
  const rows = scanRows(lines, findings, options)
  let step = await rows.next()
  while (!step.done) {
    step = await rows.next()
  }
  return step.value
}

/** Works like `scanExport`, and yields each event on the way. An event is unverified until the whole file has been checked. */
export async function* scanRows(lines: AsyncIterable<RawLine>, findings: FindingCollector, { comparer, listsOwners = true }: ScanOptions) {
  const hasher = createSha256Hasher()
  const proofs = createProofTracker()
  const erasures = createErasureTracker()
  const ownerChanges = createOwnerChangeCollector()
  const olderSize = comparer?.size
  const hints = createLeafHashPrefixCollector()
  const tree = createIncrementalTree()
  let olderRoot = olderSize === 0 ? tree.root() : undefined
  let head: ExportHeader | undefined
  let end: ExportFooter | undefined
  let checkRow = createRowCheck(head)
  let lastLine = 0
  let isExport = false
  const restores: RestoreRecord[] = []
  /**
   * The lines at which a stream skips revisions. These gaps are reported only after the whole file has been read, because a later restore
   * record may explain them.
   */
  let gaps: { readonly line: number; readonly eventId: string; readonly flaw: Flaw }[] = []
  let hasAcknowledgedGaps = false
  let lastRoomRevision: number | undefined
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
    hasher.update(bytes).update('\n')
    if (lastLine === 1) {
      head = checkHeader(line, findings)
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
      } else if (flaw?.gap) {
        gaps.push({ line: lastLine, eventId: row.content.id, flaw })
      } else if (flaw) {
        findings.addLine(flaw.kind, lastLine, flaw.code, flaw.values, row.content.id)
      }
      if (head?.filtered) {
        proofs.add(lastLine, row, head.size!)
      }
      if (row.erasure !== undefined) {
        erasures.addErased(lastLine, sha256(line.content), row.content.type)
      }
      comparer?.add(lastLine, row)
      for (const erasedLine of erasures.addRecord(row.content)) {
        comparer?.addProof(erasedLine, lastLine)
      }
      if (listsOwners) {
        ownerChanges.add(row.content, lastLine)
      }
      const restore = parseRestoreRecord(row.content)
      if (restore) {
        restores.push(restore)
        const remainingGaps = gaps.filter((gap) => !isAcknowledgedGap(gap.flaw.gap!, restore))
        hasAcknowledgedGaps ||= remainingGaps.length < gaps.length
        gaps = remainingGaps
      }
      if (row.content.stream === getRoomStream(head)) {
        lastRoomRevision = row.content.revision
      }
      yield { head, line: lastLine, index: row.index ?? tree.size(), row, content: line.content } satisfies ScannedRow
    } else {
      findings.addLine('altered', lastLine, 'no-event', { why: line.is === 'head' ? { code: 'is-first-line' } : line.why })
    }
    const leafHash = line.is === 'row' ? hashLeaf(line.row.leaf) : placeholderLeafHash
    hints.add(leafHash)
    tree.append(leafHash)
    if (tree.size() === olderSize) {
      olderRoot = tree.root()
    }
  }
  for (const { line, eventId, flaw } of gaps) {
    findings.addLine(flaw.kind, line, flaw.code, flaw.values, eventId)
  }
  return {
    /** Undefined if the first line is missing or is not a valid header. */
    head,
    end,
    lastLine,
    /** True if any line looks like part of an export. An empty file also counts, because it could be a truncated export. */
    isExport: isExport || lastLine === 0,
    /** The SHA-256 hash of every byte before the last line. */
    lines: hasher.digest(),
    events: hints.count(),
    hints: hints.bytes(),
    root: tree.root(),
    olderRoot,
    comparer,
    proofs,
    erasures,
    ownerChanges,
    restores,
    /** True if a stream in the export has missing revisions whose loss was acknowledged in a restore record. */
    hasAcknowledgedGaps,
    /** For a single-room export, the revision of the room's last event. */
    lastRoomRevision,
  }
}

/** Returns the stream of the room that the export is filtered by, if there is one. */
export const getRoomStream = (head: ExportHeader | undefined): string | undefined =>
  head?.filter.roomId === undefined ? undefined : toRoomStreamName(head.filter.roomId)

const checkHeader = (line: Exclude<ParsedExportLine, { is: 'end' }>, findings: FindingCollector): ExportHeader | undefined => {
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
  // A filtered export must declare the tree size, because its proofs cannot be checked without it.
  if (filtered !== hasExportFilter(filter) || (filtered && size === undefined)) {
    findings.addLine('contradiction', 1, 'first-line-altered')
  }
  if (!supportedExportVersions.includes(version)) {
    findings.addLine('not-an-export', 1, 'other-version', { version, readable: supportedExportVersions.join(', ') })
  }
  return line.head
}

/** A placeholder for the leaf hash of an unreadable line, so that the indexes of later leaves do not shift. */
const placeholderLeafHash = asBytes(new Uint8Array(hashSize).fill(0xff))

/**
 * Tracks the inclusion proofs of a filtered export. The trusted root hash is not known until the last line has been read. The tracker
 * therefore remembers two events: the first event in the file, and the first event whose proof leads to a different root.
 */
const createProofTracker = () => {
  let first: { readonly line: number; readonly eventId: string; readonly root: Bytes | undefined } | undefined
  let firstMismatch: typeof first
  return {
    /** @param size The size of the tree that the proof refers to. */
    add: (line: number, { leaf, content, index = -1, proof = [] }: ExportRow, size: number): void => {
      const nodes = proof.map((node) => decodeStrictBase64(node) ?? asBytes(new Uint8Array()))
      const proven = { line, eventId: content.id, root: computeRootFromProof(index, size, hashLeaf(leaf), nodes) }
      first ??= proven
      if (!proven.root || !first.root || !areBytesEqual(first.root, proven.root)) {
        firstMismatch ??= proven
      }
    },
    /** Returns the first event whose proof does not yield this root, or undefined if every proof does. */
    findFirstUnproven: (root: Uint8Array) => (first?.root && areBytesEqual(first.root, root) ? firstMismatch : first),
  }
}

/** A problem with a line, in the form that `FindingCollector.addLine` expects. */
interface Flaw {
  readonly kind: ExportFindingKind
  readonly code: VerifierMessageCode
  readonly values?: VerifierMessage['values']
  /** The range of revisions that are missing before this line. It is set only if the problem is that revisions are missing. */
  readonly gap?: MissingEventRange | undefined
}

/**
 * Returns a function that checks each event, both on its own and against the events before it. Call it with the events in order.
 * @param head Undefined if the first line is missing or is not a valid header.
 */
const createRowCheck = (head: ExportHeader | undefined): ((row: ExportRow) => Flaw | undefined) => {
  const selector = createExportSelector(head?.filter ?? {})
  const wholeStreams = head && isRoomOnlyFilter(head.filter) ? [getRoomStream(head), restoresStream] : [restoresStream]
  const nextRevisions = new Map<string, number>()
  let lastIndex = -1
  return ({ content, index, proof }) => {
    const { stream, revision } = content
    const isWholeStream = !head?.filtered || wholeStreams.includes(stream)
    const expected = isWholeStream ? (nextRevisions.get(stream) ?? 0) : revision
    if (isWholeStream) {
      nextRevisions.set(stream, revision + 1)
    }
    const gap = revision > expected ? { stream, from: expected, to: revision - 1 } : undefined
    const flaw: Flaw | undefined =
      revision === expected ? undefined : { kind: 'revision', code: 'other-revision', values: { revision, stream, expected }, gap }
    if (!head) {
      return flaw
    }
    if ((index !== undefined) !== head.filtered || (proof !== undefined) !== head.filtered) {
      return { kind: 'altered', code: head.filtered ? 'proof-missing' : 'proof-added' }
    }
    if (!selector.select(content)) {
      return { kind: 'filter', code: 'other-filter' }
    }
    const isMoved = index !== undefined && index <= lastIndex
    lastIndex = index ?? lastIndex
    return isMoved ? { kind: 'moved', code: 'place-altered' } : flaw
  }
}
