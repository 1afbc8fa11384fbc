/**
 * Selects the first `k` items in sort order from a large sequence. Candidates are sorted and trimmed in small batches, so the caller can
 * rule out most items with a single comparison against the cutoff.
 */
export const createTopKSelector = (k: number, compare: (a: number, b: number) => number) => {
  const sortThreshold = Math.max(2_000, 4 * k)
  let candidates: number[] = []
  let cutoff: number | undefined
  return {
    /**
     * Adds a candidate and returns the cutoff: any item that sorts after it can be skipped. Returns undefined if there is no cutoff yet.
     */
    add: (item: number): number | undefined => {
      candidates.push(item)
      if (candidates.length >= sortThreshold) {
        candidates = candidates.toSorted(compare).slice(0, k)
        cutoff = candidates.at(-1)
      }
      return cutoff
    },
    /** Returns the first `k` items, sorted. */
    finish: (): readonly number[] => candidates.toSorted(compare).slice(0, k),
  }
}
