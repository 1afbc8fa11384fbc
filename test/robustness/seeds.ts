/** Expands `ROBUSTNESS_SEEDS`, or else the given list, such as `1-20,35`. */
export const chooseSeeds = (fixedSeeds: string): number[] =>
  (process.env['ROBUSTNESS_SEEDS'] ?? fixedSeeds).split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number)
    if (!/^\d+(-\d+)?$/.test(range) || last < first) {
      throw new Error(`ROBUSTNESS_SEEDS must list seeds or ranges, such as 1-20,35, but contains "${range}".`)
    }
    return Array.from({ length: last - first + 1 }, (_, index) => first + index)
  })
