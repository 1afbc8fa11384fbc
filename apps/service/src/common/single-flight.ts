/** How long an in-flight call is shared with new callers. The limit keeps a hung call from blocking all later callers. */
const maxSharedMs = 1_000

/** Wraps `load` so that concurrent callers share one call. */
export const singleFlight = <Value>(load: () => Promise<Value>): (() => Promise<Value>) => {
  let inFlight: { readonly result: Promise<Value>; readonly startedAt: number } | undefined
  return () => {
    const now = performance.now()
    if (inFlight && now - inFlight.startedAt <= maxSharedMs) {
      return inFlight.result
    }
    const result = load()
    inFlight = { result, startedAt: now }
    const clear = (): void => {
      if (inFlight?.result === result) {
        inFlight = undefined
      }
    }
    result.then(clear, clear)
    return result
  }
}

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
