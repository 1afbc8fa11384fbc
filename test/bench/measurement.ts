/** One row of the results table. */
export interface Measurement {
  readonly what: string
  readonly unit: '/s' | 'ms' | 's' | 'MB' | ''
  /** One value per round. */
  readonly values: readonly number[]
  /** The baseline: what the same machine achieves without the service, measured in the same rounds. */
  readonly baseline?: { readonly name: string; readonly values: readonly number[] }
  readonly target?: Target
}

/** A limit on the ratio to the baseline, or on the value itself if there is no baseline. */
export type Target = { readonly atLeast: number } | { readonly atMost: number }

export const percentile = (values: readonly number[], fraction: number): number => {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? Number.NaN
}

export const median = (values: readonly number[]): number => percentile(values, 0.5)

/** The median of the per-round ratios. A slow round affects both sides equally, so it cancels out. */
export const getBaselineRatio = ({ values, baseline }: Measurement): number | undefined =>
  baseline && median(values.map((value, round) => value / (baseline.values[round] ?? median(baseline.values))))

export const meetsTarget = (measurement: Measurement): boolean | undefined => {
  const { target } = measurement
  if (!target) {
    return undefined
  }
  const actual = getBaselineRatio(measurement) ?? median(measurement.values)
  return 'atLeast' in target ? actual >= target.atLeast : actual <= target.atMost
}
