/**
 * Wraps `task` so that it starts at most once per interval. Callers that arrive in between share the next call. Unlike with `singleFlight`,
 * a caller never gets the result of a call that started before it arrived. A slow call does not delay the next one.
 */
export const shareNextCall = <Value>(intervalMs: number, task: () => Promise<Value>): (() => Promise<Value>) => {
  let nextCall: Promise<Value> | undefined
  let lastStartedAt = -Infinity
  const callWhenDue = async (): Promise<Value> => {
    const waitMs = lastStartedAt + intervalMs - performance.now()
    await new Promise<void>((resolve) => (waitMs > 0 ? setTimeout(resolve, waitMs) : resolve()))
    nextCall = undefined
    lastStartedAt = performance.now()
    return task()
  }
  return () => (nextCall ??= callWhenDue())
}
