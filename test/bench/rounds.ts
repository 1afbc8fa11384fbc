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
