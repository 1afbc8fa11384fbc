// Verifies an export against the one that the auditor kept. Both are in recording order, so they are read side by side, once.
import { toCanonicalJson } from '#audit/proofs'
import type { ExportFilter } from '../../event-filter.js'
import { parseStatement } from '../statement.js'
import { createFindingCollector, type FindingCollector } from './findings.js'
import { CannotVerifyError } from './input-file.js'
import type { RawLine } from './lines.js'
import type { VerifierMessage } from './messages.js'
import { scanRows, type ScannedExport } from './scan-export.js'
import { verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'
import {
  checkContinuation,
  checkWholeFile,
  normalizeNote,
  toVerdict,
  type ExportVerdict,
  type VerifyExportOptions,
} from './verify-export.js'
import { CheckpointComparer } from './comparison/compare-checkpoint.js'
import { EventComparer } from './compare-events.js'

export interface CompareExportsOptions extends Pick<VerifyExportOptions, 'trust' | 'old' | 'allowUnsealed'> {
  /** The keys that may have signed the earlier export, including those of `trust`. Default: `trust`. */
  readonly earlierTrust?: TrustedKeyLookup
}

/** @throws CannotVerifyError if the earlier file is not an export, or if `old` is not its checkpoint */
export const compareExports = async (
  lines: AsyncIterable<RawLine>,
  earlierLines: AsyncIterable<RawLine>,
  { trust, earlierTrust = trust, old, allowUnsealed = false }: CompareExportsOptions,
): Promise<ExportVerdict> => {
  const [findings, earlierFindings] = [createFindingCollector(), createFindingCollector()]
  const { scan, earlierScan, events, comparedCount } = await readSideBySide(lines, findings, earlierLines, earlierFindings)
  if (!earlierScan.isExport) {
    throw new CannotVerifyError('earlier-not-an-export')
  }
  if (old !== undefined && earlierScan.end && normalizeNote(old) !== normalizeNote(earlierScan.end.checkpoint)) {
    throw new CannotVerifyError('checkpoint-and-earlier')
  }
  const checkpoint = checkWholeFile(findings, scan, trust, allowUnsealed)
  const older = checkWholeFile(earlierFindings, earlierScan, earlierTrust, allowUnsealed)
  if (earlierScan.head && earlierScan.head.size === undefined) {
    earlierFindings.addLine('altered', 1, 'no-first-line', { why: { code: 'is-invalid', values: { field: '"size"' } } })
  }
  findings.addAll(earlierFindings, (problem) => ({ code: 'in-earlier-export', values: { problem } }))

  const mismatch = findMismatch(scan, earlierScan, earlierTrust)
  if (mismatch) {
    findings.add('inconsistent', mismatch)
  } else if (checkpoint && older && earlierFindings.count() === 0) {
    checkContinuation(findings, scan, checkpoint, older)
  }
  // A damaged or unrelated file differs for reasons that say nothing about the operators.
  const isComparable = findings.count() === 0
  const erasures = isComparable ? events.finish() : []
  if (isComparable) {
    findings.addAll(events.findings)
  }
  const earlier = {
    erasures,
    leftOut: earlierScan.events - comparedCount,
    filterNote: scan.head && earlierScan.head && compareFilters(scan.head.filter, earlierScan.head.filter),
  }
  return toVerdict(findings, scan, { trust, checkpoint, older, isOldEnclosed: false, earlier })
}

const readSideBySide = async (
  lines: AsyncIterable<RawLine>,
  findings: FindingCollector,
  earlierLines: AsyncIterable<RawLine>,
  earlierFindings: FindingCollector,
) => {
  const earlierRows = scanRows(earlierLines, earlierFindings, { listsOwners: false })
  let earlier = await earlierRows.next()
  const earlierHead = earlier.value.head
  const comparer = new CheckpointComparer(earlierHead?.size ?? 0, { listsBackdated: true })
  const rows = scanRows(lines, findings, { comparer })
  let current = await rows.next()
  const events = new EventComparer({
    isFiltered: Boolean(earlierHead?.filtered || current.value.head?.filtered),
    // Exports began to state their coverage after that release.
    allowsFirstEraser: parseStatement(earlierHead?.notes ?? []).coverageSince === undefined,
  })
  let comparedCount = 0
  for (; !earlier.done; earlier = await earlierRows.next()) {
    const { index, row, content } = earlier.value
    while (!current.done && current.value.index < index) {
      current = await rows.next()
    }
    // Another leaf at this index means another log, which the checkpoints reveal.
    const match = !current.done && current.value.index === index && current.value.row.leaf === row.leaf ? current.value : undefined
    events.add(earlier.value, match)
    if (match) {
      comparedCount += 1
      comparer.addComparison(match.line, match.content === content)
    }
  }
  while (!current.done) {
    current = await rows.next()
  }
  return { scan: current.value, earlierScan: earlier.value, events, comparedCount }
}

/** Names the mistake if the two files are not an export and an earlier one of the same ledger. */
const findMismatch = (scan: ScannedExport, earlierScan: ScannedExport, trust: TrustedKeyLookup): VerifierMessage | undefined => {
  const check = ({ end }: ScannedExport) => verifyTrustedCheckpoint(end?.checkpoint ?? '', trust, { code: 'older-checkpoint' })
  const [current, earlier] = [check(scan), check(earlierScan)]
  if (!current.checkpoint || !earlier.checkpoint) {
    return undefined
  }
  const [{ origin, size }, older] = [current.checkpoint, earlier.checkpoint]
  if (origin !== older.origin) {
    return { code: 'earlier-of-another', values: { origin, earlierOrigin: older.origin } }
  }
  if ([current, earlier].filter(({ flaw }) => flaw?.sentence.code === 'other-key').length === 1) {
    return { code: 'unrelated-keys' }
  }
  const lastRestore = scan.restores.at(-1)
  const isRestoredSince = lastRestore && !earlierScan.restores.some(({ recordedAt }) => recordedAt === lastRestore.recordedAt)
  return size < older.size && !isRestoredSince ? { code: 'files-swapped', values: { size, older: older.size } } : undefined
}

const compareFilters = (filter: ExportFilter, earlierFilter: ExportFilter): VerifierMessage | undefined => {
  const [current, earlier] = [toCanonicalJson(filter), toCanonicalJson(earlierFilter)]
  const describe = (json: string): string | VerifierMessage => (json === '{}' ? { code: 'whole-record' } : json)
  return current === earlier ? undefined : { code: 'other-filters', values: { current: describe(current), earlier: describe(earlier) } }
}
