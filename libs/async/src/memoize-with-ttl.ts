/** Wraps `load` so that its result, or its failure, is reused for `ttlMs` after the call began. */
export const memoizeWithTtl = <Value>(ttlMs: number, load: () => Promise<Value>): (() => Promise<Value>) => {
  let result: Promise<Value> | undefined
  let loadedAt = -Infinity
  return () => {
    if (!result || performance.now() - loadedAt > ttlMs) {
      loadedAt = performance.now()
      result = load()
    }
    return result
  }
}
