const intervalMs = 60_000
/** A reason can contain another system's text, such as a request ID. Beyond this many, new reasons wait for the next minute. */
const maxReasons = 100

/**
 * Throttles log messages about a condition that may occur thousands of times. Each distinct reason is reported at most once a minute.
 * @param report Receives the reason, the source of the latest occurrence, and the number of occurrences since the last report.
 * @param now Returns milliseconds on a monotonic clock.
 * @returns a function that records an occurrence.
 */
export const createThrottledReporter = (
  report: (reason: string, source: string, count: number) => void,
  now: () => number = () => performance.now(),
) => {
  const stateByReason = new Map<string, { reportedAt: number; count: number }>()
  return (reason: string, source: string): void => {
    if (!stateByReason.has(reason) && stateByReason.size >= maxReasons) {
      const [idleReason] = stateByReason.entries().find(([, { reportedAt }]) => now() - reportedAt >= intervalMs) ?? []
      if (idleReason === undefined) {
        return
      }
      stateByReason.delete(idleReason)
    }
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
