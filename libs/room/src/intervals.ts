/** The time range `[from, to)` in Unix milliseconds. */
export interface Interval {
  readonly from: number
  readonly to: number
}

/** Joins intervals that overlap or touch. The result is in chronological order. */
export const mergeIntervals = (intervals: readonly Interval[]): readonly Interval[] => {
  const merged: { from: number; to: number }[] = []
  for (const { from, to } of intervals.toSorted((a, b) => a.from - b.from)) {
    const previous = merged.at(-1)
    if (previous && from <= previous.to) {
      previous.to = Math.max(previous.to, to)
    } else {
      merged.push({ from, to })
    }
  }
  return merged
}

/** Returns the milliseconds that the intervals cover, counting overlaps once. */
export const getTotalCoveredMs = (intervals: readonly Interval[]): number =>
  mergeIntervals(intervals).reduce((total, { from, to }) => total + to - from, 0)
