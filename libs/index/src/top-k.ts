/** Finds those that come first among many. So few are sorted at a time that most need only be compared with the last one that counts. */
export const createTopK = (max: number, compare: (a: number, b: number) => number) => {
  const sortedAtOnce = Math.max(2_000, 4 * max)
  let found: number[] = []
  let last: number | undefined
  return {
    /** @returns the last one that counts by now: what comes after it can be left out. Undefined while there are not enough */
    add: (one: number): number | undefined => {
      found.push(one)
      if (found.length >= sortedAtOnce) {
        found = found.toSorted(compare).slice(0, max)
        last = found.at(-1)
      }
      return last
    },
    /** In their order. */
    end: (): readonly number[] => found.toSorted(compare).slice(0, max),
  }
}
