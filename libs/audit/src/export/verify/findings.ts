import { formatVerifierMessage, type VerifierMessageCode, type VerifierMessage } from './messages.js'

export type ExportFindingKind =
  /**
   * Problems with one line. `filter` means that the event does not match the filter, and `proof` means that its inclusion proof does not
   * match the signed root hash.
   */
  | 'altered'
  | 'removed'
  | 'inserted'
  | 'moved'
  | 'revision'
  | 'filter'
  | 'proof'
  /** Problems with the whole file. `contradiction`: two lines disagree. `root`: the events do not match the signed root. */
  | 'truncated'
  | 'trailing'
  | 'contradiction'
  | 'root'
  | 'unsealed'
  | 'not-an-export'
  /**
   * Problems with the ledger. `key`: a signature does not match the provided key. `inconsistent`: the log conflicts with an older
   * checkpoint that the user provided. `not-compared`: the export has no consistency proof for that checkpoint. `missing`: the ledger has
   * lost events, and the loss has not been acknowledged.
   */
  | 'key'
  | 'origin'
  | 'inconsistent'
  | 'not-compared'
  | 'missing'
  /** An event differs from the earlier export in a way that neither an erasure nor retention can cause. */
  | 'forged'
  /** A file that came with the export, such as its checkpoint, does not belong to it. */
  | 'enclosed'

export interface ExportFinding {
  readonly kind: ExportFindingKind
  /** The line number, starting at 1. */
  readonly line?: number | undefined
  readonly eventId?: string | undefined
  readonly sentence: VerifierMessage
  /** The `sentence` field, formatted in English. */
  readonly message: string
}

/** Findings beyond this limit are counted but not stored. */
const maxFindings = 100

export const createFindingCollector = () => {
  const findings: ExportFinding[] = []
  let count = 0
  const add = (kind: ExportFindingKind, sentence: VerifierMessage, location: Pick<ExportFinding, 'line' | 'eventId'> = {}): void => {
    count += 1
    if (findings.length < maxFindings) {
      findings.push({ kind, ...location, sentence, message: formatVerifierMessage(sentence) })
    }
  }
  return {
    add,
    /** @param code The code of a message that has a `{where}` placeholder. */
    addLine: (
      kind: ExportFindingKind,
      line: number,
      code: VerifierMessageCode,
      values?: VerifierMessage['values'],
      eventId?: string,
    ): void => {
      const where: VerifierMessage =
        eventId === undefined ? { code: 'line', values: { line } } : { code: 'line-of-event', values: { line, eventId } }
      add(kind, { code, values: { ...values, where } }, { line, eventId })
    },
    /** Adds the findings of another collector. */
    addAll: (other: { count(): number; list(): readonly ExportFinding[] }, reword = (sentence: VerifierMessage) => sentence): void => {
      const listed = other.list()
      listed.forEach(({ kind, sentence, line, eventId }) => add(kind, reword(sentence), { line, eventId }))
      count += other.count() - listed.length
    },
    hasLine: (line: number): boolean => findings.some((finding) => finding.line === line),
    count: (): number => count,
    /** Returns the findings sorted by line number. Findings about the whole file come last. */
    list: (): readonly ExportFinding[] => findings.toSorted((a, b) => (a.line ?? Infinity) - (b.line ?? Infinity) || 0),
  }
}
export type FindingCollector = ReturnType<typeof createFindingCollector>
