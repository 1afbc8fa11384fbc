/** Caches the result of `compute` by the identity of its first argument, for as long as that object is alive. */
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
