const durationFields = new Set([
  'seconds',
  'secondsAtLeast',
  'secondsInRange',
  'ownerSeconds',
  'ownerOnAirSeconds',
  'distinctSeconds',
  'onAirSeconds',
])
const listsWithDurations = new Set(['owners', 'onAir'])

/** Applies the `wholeSeconds` option to broadcasts or totals. Totals are rounded after they are added up, so errors do not accumulate. */
export const roundDurations = <Item extends object>(items: readonly Item[], wholeSeconds: boolean | undefined): readonly Item[] =>
  wholeSeconds ? items.map(roundItem) : items

const roundItem = <Item extends object>(item: Item): Item =>
  Object.fromEntries(Object.entries(item).map(([name, value]) => [name, roundField(name, value)])) as Item

const roundField = (name: string, value: unknown): unknown => {
  if (typeof value === 'number' && durationFields.has(name)) {
    return Math.round(value)
  }
  return Array.isArray(value) && listsWithDurations.has(name) ? value.map(roundItem) : value
}
