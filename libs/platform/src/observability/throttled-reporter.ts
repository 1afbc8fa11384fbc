const intervalMs = 60_000

/**
 * Throttles log messages about a condition that may occur thousands of times. Each distinct reason is reported at most once a minute.
 * @param report Receives the reason, the source of the latest occurrence, and the number of occurrences since the last report.
 * @param now Returns milliseconds on a monotonic clock.
 * @returns a function that records an occurrence. Use only a limited set of reasons, because each one stays in memory.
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
