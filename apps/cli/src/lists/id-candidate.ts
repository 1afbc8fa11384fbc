/** A value from an input file that should be an ID. It has not been validated yet. */
export interface IdCandidate {
  /** The number of the line, or of the item in a JSON file, starting at 1. */
  readonly line: number
  /** Where the value is in the file, such as `line 3`. */
  readonly location: string
  readonly id: string
}

/** Describes what a list contains. */
export interface IdKind {
  /** The name of one ID in messages, such as `room ID`. */
  readonly noun: string
  /** What the command does with each ID, such as `adopted`. */
  readonly outcome: string
  /** Matches a column or field name that can only mean this ID. */
  readonly header: RegExp
  /** Match the short names that could also be real IDs, the most specific first. */
  readonly shortHeaders: readonly RegExp[]
  /** The name of the column or field that the user selected. It overrides the patterns. */
  readonly column?: string | undefined
  /** True if a wrong ID does permanent harm. The reader then rejects a file instead of guessing, and never prints its content. */
  readonly isStrict: boolean
  /** True if a file without IDs is valid. */
  readonly mayBeEmpty?: boolean
  /** Returns true if the column `other` could hold the IDs instead of `candidate`, which makes the list unclear. */
  couldAlsoHoldIds?(other: string, candidate: string): boolean
  /** Returns what is wrong with an ID, or undefined if it is valid. */
  validate(id: string): string | undefined
}

/** The list cannot be read with certainty. The message is a sentence that says how to fix the file. */
export class UnclearListError extends Error {
  override readonly name = 'UnclearListError'
}

/** Returns true if a name can only mean the ID column. */
export const isIdHeader = (name: string, { column, header }: IdKind): boolean =>
  column === undefined ? header.test(name) : name.toLowerCase() === column.trim().toLowerCase()

/**
 * Returns the index of the column or field that has the IDs, or -1.
 * @throws UnclearListError if the list is strict and the choice is not certain
 */
export const findIdColumn = (names: readonly string[], kind: IdKind): number => {
  if (kind.column !== undefined) {
    if (names.filter((name) => isIdHeader(name, kind)).length > 1) {
      throw new UnclearListError(`Several columns are named ${quoteId(kind.column)}. Rename or remove the others.`)
    }
    return names.findIndex((name) => isIdHeader(name, kind))
  }
  const bestPattern = [kind.header, ...kind.shortHeaders].find((pattern) => names.some((name) => pattern.test(name)))
  const index = names.findIndex((name) => bestPattern?.test(name))
  const candidate = names[index]
  if (candidate === undefined) {
    return -1
  }
  const alternatives = names.toSpliced(index, 1).filter((name) => name !== '' && kind.couldAlsoHoldIds?.(name, candidate))
  if (alternatives.length > 0) {
    throw new UnclearListError(
      `It is unclear whether the ${kind.noun}s are in ${[candidate, ...alternatives].map(quoteId).join(' or ')}. Select the column with --column NAME.`,
    )
  }
  return index
}

export const quoteId = (id: string): string => JSON.stringify(id.length > 60 ? `${id.slice(0, 60)}…` : id)
