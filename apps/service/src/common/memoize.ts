/**
 * Caches the result of `compute`, using the identity of its first argument as the key. An entry lasts until that object is garbage
 * collected.
 */
export const memoizeByObject = <Key extends object, Rest extends unknown[], Value>(
  compute: (key: Key, ...rest: Rest) => Value,
): ((key: Key, ...rest: Rest) => Value) => {
  const cache = new WeakMap<Key, Value>()
  return (key, ...rest) => {
    if (!cache.has(key)) {
      cache.set(key, compute(key, ...rest))
    }
    return cache.get(key)!
  }
}
