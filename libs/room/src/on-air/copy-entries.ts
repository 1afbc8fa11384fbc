/** Copies the entries of a map that have one of the keys. It takes no longer if the map is large. */
export const copyEntries = <Key, Value>(source: ReadonlyMap<Key, Value>, target: Map<Key, Value>, keys: Iterable<Key>): void => {
  for (const key of keys) {
    const value = source.get(key)
    if (value !== undefined) {
      target.set(key, value)
    }
  }
}
