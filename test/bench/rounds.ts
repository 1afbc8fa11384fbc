/**
 * Measures one after another in each round, every second time backwards, so that a slow moment of the machine meets all alike.
 * A round before the first warms code and files, and does not count.
 */
export const alternate = async <Name extends string, Measured>(
  rounds: number,
  measures: Readonly<Record<Name, () => Promise<Measured>>>,
): Promise<Record<Name, readonly Measured[]>> => {
  const names = Object.keys(measures) as Name[]
  for (const name of names) {
    await measures[name]()
  }
  const measured = Object.fromEntries(names.map((name) => [name, []])) as unknown as Record<Name, Measured[]>
  for (let round = 0; round < rounds; round += 1) {
    for (const name of round % 2 === 0 ? names : names.toReversed()) {
      measured[name].push(await measures[name]())
    }
  }
  return measured
}
