import { say, type Code, type Sentence } from './words.js'

export type FindingKind =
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

export interface Finding {
  readonly kind: FindingKind
  /** From 1, as an editor counts. */
  readonly line?: number | undefined
  readonly eventId?: string | undefined
  readonly sentence: Sentence
  /** The sentence in English. */
  readonly message: string
}

/** Findings that are kept; more are only counted. */
const maxFindings = 100

export const createFindings = () => {
  const kept: Finding[] = []
  let count = 0
  const add = (kind: FindingKind, sentence: Sentence, place: Pick<Finding, 'line' | 'eventId'> = {}): void => {
    count += 1
    if (kept.length < maxFindings) kept.push({ kind, ...place, sentence, message: say(sentence) })
  }
  return {
    add,
    /** @param code of a sentence about `{where}` */
    addLine: (kind: FindingKind, line: number, code: Code, values?: Sentence['values'], eventId?: string): void => {
      const where: Sentence =
        eventId === undefined ? { code: 'line', values: { line } } : { code: 'line-of-event', values: { line, eventId } }
      add(kind, { code, values: { ...values, where } }, { line, eventId })
    },
    hasLine: (line: number): boolean => kept.some((finding) => finding.line === line),
    count: (): number => count,
    /** In the order of lines; those about the whole file come last. */
    list: (): readonly Finding[] => kept.toSorted((a, b) => (a.line ?? Infinity) - (b.line ?? Infinity) || 0),
  }
}
export type Findings = ReturnType<typeof createFindings>
