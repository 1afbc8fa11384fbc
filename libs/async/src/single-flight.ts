/**
 * Wraps `load` so that concurrent callers share one call.
 * @param maxSharedMs How long a call in flight is shared with new callers. A limit keeps a hung call from blocking all later callers.
 */
export const singleFlight = <Value>(load: () => Promise<Value>, { maxSharedMs = Infinity } = {}): (() => Promise<Value>) => {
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
