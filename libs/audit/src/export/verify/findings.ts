import { formatVerifierMessage, type VerifierMessageCode, type VerifierMessage } from './messages.js'

export type ExportFindingKind =
  /** Of single lines; `filter`: it does not fit the filter of the export; `proof`: its proof does not lead to the signed root. */
  | 'altered'
  | 'removed'
  | 'inserted'
  | 'moved'
  | 'revision'
  | 'filter'
  | 'proof'
  /** Of the whole file; `contradiction`: two lines do not agree; `root`: the events do not lead to the signed root. */
  | 'truncated'
  | 'trailing'
  | 'contradiction'
  | 'root'
  | 'unsealed'
  | 'not-an-export'
  /** Of the ledger; `key`: not signed by the key given; `inconsistent`: not the continuation of the older checkpoint. */
  | 'key'
  | 'origin'
  | 'inconsistent'

export interface ExportFinding {
  readonly kind: ExportFindingKind
  /** From 1, as an editor counts. */
  readonly line?: number | undefined
  readonly eventId?: string | undefined
  readonly sentence: VerifierMessage
  /** The sentence in English. */
  readonly message: string
}

/** Findings that are kept; more are only counted. */
const maxFindings = 100

export const createFindingCollector = () => {
  const kept: ExportFinding[] = []
  let count = 0
  const add = (kind: ExportFindingKind, sentence: VerifierMessage, place: Pick<ExportFinding, 'line' | 'eventId'> = {}): void => {
    count += 1
    if (kept.length < maxFindings) {
      kept.push({ kind, ...place, sentence, message: formatVerifierMessage(sentence) })
    }
  }
  return {
    add,
    /** @param code of a sentence about `{where}` */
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
    hasLine: (line: number): boolean => kept.some((finding) => finding.line === line),
    count: (): number => count,
    /** In the order of lines; those about the whole file come last. */
    list: (): readonly ExportFinding[] => kept.toSorted((a, b) => (a.line ?? Infinity) - (b.line ?? Infinity) || 0),
  }
}
export type FindingCollector = ReturnType<typeof createFindingCollector>
