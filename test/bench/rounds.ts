/**
 * Runs the measurements in sequence in each round and reverses the order every other round, so that slow periods affect all equally.
 * An extra warm-up round runs first and is not counted.
 */
export const measureInRounds = async <Name extends string, Result>(
  rounds: number,
  measures: Readonly<Record<Name, () => Promise<Result>>>,
): Promise<Record<Name, readonly Result[]>> => {
  const names = Object.keys(measures) as Name[]
  for (const name of names) {
    await measures[name]()
  }
  const results = Object.fromEntries(names.map((name) => [name, []])) as unknown as Record<Name, Result[]>
  for (let round = 0; round < rounds; round += 1) {
    for (const name of round % 2 === 0 ? names : names.toReversed()) {
      results[name].push(await measures[name]())
    }
  }
  return results
}

/** A measurement that yields between short slices of its work. */
export type SlicedRun<Result> = AsyncGenerator<void, Result>

/**
 * Alternates between the slices of several runs, and returns their results. A virtual machine's speed can change by a quarter within a
 * minute, so long runs that follow each other cannot be compared.
 */
export const interleaveRuns = async <Result>(runs: readonly SlicedRun<Result>[]): Promise<Result[]> => {
  const results: Result[] = []
  const unfinished = new Map(runs.entries())
  while (unfinished.size > 0) {
    for (const [index, run] of unfinished) {
      const step = await run.next()
      if (step.done) {
        results[index] = step.value
        unfinished.delete(index)
      }
    }
  }
  return results
}
