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
  /** True if a wrong ID does permanent harm. The reader then rejects a file instead of guessing, and never prints its content. */
  readonly isStrict: boolean
  /** Returns what is wrong with an ID, or undefined if it is valid. */
  validate(id: string): string | undefined
}

/** The list cannot be read with certainty. The message is a sentence that says how to fix the file. */
export class UnclearListError extends Error {
  override readonly name = 'UnclearListError'
}

/**
 * Returns the index of the column or field that has the IDs, or -1.
 * @throws UnclearListError if the list is strict and the choice is not certain
 */
export const findIdColumn = (names: readonly string[], { header, shortHeaders, isStrict, noun }: IdKind): number => {
  const matches = [header, ...shortHeaders].map((pattern) => names.filter((name) => pattern.test(name))).find((found) => found.length > 0)
  if (!matches) {
    return -1
  }
  const mayBeRowNumber = /^ids?:?$/i.test(matches[0]!) && names.filter((name) => name !== '').length > 1
  if (isStrict && (matches.length > 1 || mayBeRowNumber)) {
    throw new UnclearListError(
      `It is unclear whether the ${noun}s are in ${matches.join(' or ')}. Keep only the right column, and name it "${noun}".`,
    )
  }
  return names.indexOf(matches[0]!)
}

export const quoteId = (id: string): string => JSON.stringify(id.length > 60 ? `${id.slice(0, 60)}…` : id)
