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

/**
 * Returns true if any of the intervals overlaps the period. A bound that is NaN is open.
 * @param merged A result of `mergeIntervals`.
 */
export const overlapsAnyInterval = (merged: readonly Interval[], from: number, to: number): boolean => {
  const next = merged[countLeadingItems(merged, (interval) => interval.to <= from)]
  return next !== undefined && (next.from < to || Number.isNaN(to))
}

/**
 * Returns the intervals that lie wholly within `outer`.
 * @param sorted Ordered by their start. They may overlap.
 */
export const selectIntervalsWithin = <Item extends Interval>(sorted: readonly Item[], outer: Interval): readonly Item[] => {
  const first = countLeadingItems(sorted, ({ from }) => from < outer.from)
  const end = countLeadingItems(sorted, ({ from }) => from <= outer.to)
  return sorted.slice(first, end).filter(({ to }) => to <= outer.to)
}

/** Uses binary search, so the items that match must precede all others. */
const countLeadingItems = <Item>(items: readonly Item[], matches: (item: Item) => boolean): number => {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (matches(items[middle]!)) {
      low = middle + 1
    } else {
      high = middle
    }
  }
  return low
}
