import type { Bench } from './bench.js'
import type { Measurement } from './measurement.js'
import { interleaveRuns, type SlicedRun } from './rounds.js'
import { checkout } from './service.js'

/** The allowed ratio to the last release. */
export const noRegression = { atMost: 1.05 }

/** Measures this checkout and the `--release` checkout in alternating slices, and reports the latter as the baseline. */
export const compareBuilds = async (bench: Bench, measure: (build: string) => SlicedRun<Measurement[]>): Promise<Measurement[]> => {
  const builds = bench.release === undefined ? [checkout] : [checkout, bench.release]
  const rounds: Measurement[][][] = []
  for (let round = 0; round < bench.rounds; round += 1) {
    // The builds take turns at going first, so that any cost of that position affects both.
    const reorder = <Item>(items: Item[]): Item[] => (round % 2 === 0 ? items : items.toReversed())
    rounds.push(reorder(await interleaveRuns(reorder(builds).map(measure))))
  }
  return rounds[0]![0]!.map(({ target, ...measurement }, row) => {
    const [values, earlier] = builds.map((_, build) => rounds.flatMap((results) => results[build]![row]!.values))
    const comparison = earlier && { baseline: { name: 'earlier release', values: earlier }, target }
    return { ...measurement, values: values!, ...comparison }
  })
}
