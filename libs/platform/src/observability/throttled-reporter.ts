const intervalMs = 60_000

/**
 * Throttles reports of something that may happen thousands of times. Each reason is reported at most once a minute.
 * @param report Receives the reason, the source of the latest occurrence, and the number of occurrences since the last report.
 * @param now Returns milliseconds on a monotonic clock.
 * @returns a function that records an occurrence. Reasons are never evicted, so they must come from a limited set.
 */
export const createThrottledReporter = (
  report: (reason: string, source: string, count: number) => void,
  now: () => number = () => performance.now(),
) => {
  const stateByReason = new Map<string, { reportedAt: number; count: number }>()
  return (reason: string, source: string): void => {
    const state = stateByReason.get(reason) ?? { reportedAt: -Infinity, count: 0 }
    stateByReason.set(reason, state)
    state.count += 1
    if (now() - state.reportedAt < intervalMs) {
      return
    }
    report(reason, source, state.count)
    state.reportedAt = now()
    state.count = 0
  }
}
