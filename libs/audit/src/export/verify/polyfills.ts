/** Adds the built-in functions that Node 20 and Firefox ESR 115 lack. */
export const installPolyfills = (): void => {
  Map.groupBy ??= groupBy
  // oxlint-disable-next-line no-extend-native -- adds only a missing standard method
  String.prototype.isWellFormed ??= isWellFormed
}

function isWellFormed(this: string): boolean {
  return !/\p{Surrogate}/u.test(this)
}

const groupBy = <Key, Item>(items: Iterable<Item>, getKey: (item: Item, index: number) => Key): Map<Key, Item[]> => {
  const groups = new Map<Key, Item[]>()
  for (const [index, item] of [...items].entries()) {
    const key = getKey(item, index)
    const group = groups.get(key) ?? []
    group.push(item)
    groups.set(key, group)
  }
  return groups
}
