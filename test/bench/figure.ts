/** One line of the table: what was measured, in each round. */
export interface Figure {
  readonly what: string
  readonly unit: '/s' | 'ms' | 's' | 'MB' | ''
  /** A value a round. */
  readonly values: readonly number[]
  /** What the same machine does without the service, measured in the same rounds. */
  readonly floor?: { readonly name: string; readonly values: readonly number[] }
  readonly target?: Target
}

/** A bound of the ratio to the floor, or of the value where there is no floor. */
export type Target = { readonly atLeast: number } | { readonly atMost: number }

export const percentile = (values: readonly number[], share: number): number => {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN
}

export const median = (values: readonly number[]): number => percentile(values, 0.5)

/** The median of the rounds' own ratios: a machine that is slow for a round is slow for both. */
export const ratioOf = ({ values, floor }: Figure): number | undefined =>
  floor && median(values.map((value, round) => value / (floor.values[round] ?? median(floor.values))))

export const isMet = (figure: Figure): boolean | undefined => {
  const { target } = figure
  if (!target) {
    return undefined
  }
  const reached = ratioOf(figure) ?? median(figure.values)
  return 'atLeast' in target ? reached >= target.atLeast : reached <= target.atMost
}
