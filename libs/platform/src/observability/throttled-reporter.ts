const minuteMs = 60_000

/**
 * Reports what may happen thousands of times: each reason at most once a minute, with the count since the last report.
 * @param report gets a reason, where the last one came from, and how many there were
 * @param now milliseconds on a monotonic clock
 * @returns takes reasons out of a limited set: each is remembered
 */
export const createThrottledReporter = (
  report: (reason: string, from: string, count: number) => void,
  now: () => number = () => performance.now(),
) => {
  const reasons = new Map<string, { reportedAt: number; count: number }>()
  return (reason: string, from: string): void => {
    const known = reasons.get(reason) ?? { reportedAt: -Infinity, count: 0 }
    reasons.set(reason, known)
    known.count += 1
    if (now() - known.reportedAt < minuteMs) {
      return
    }
    report(reason, from, known.count)
    Object.assign(known, { reportedAt: now(), count: 0 })
  }
}
