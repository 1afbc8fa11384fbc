/** Builds the API representation of a broadcast by adding the values that depend on the current time, the requested range, or coverage. */
import type { Broadcast, StoredBroadcast } from './broadcasts.js'
import { overlapsAnyInterval, type Interval } from '../time/intervals.js'
import { getEarliestBroadcastEnd, getLatestBroadcastStart } from './known-periods.js'
import { sumOnAirTime } from '../on-air/certain-time.js'

/** The `cause` that the vendor reports when it closes a room after an idle period. */
export const idleTimeoutCause = 'DestroyBySystem'

/**
 * Builds the API representation of a stored broadcast.
 * @param now The current time in Unix milliseconds. The duration of a live broadcast is measured up to this time.
 * @param range If set, the result includes `secondsInRange` and `totalsInRange`. Use `-Infinity` or `Infinity` for an unbounded side.
 * @param gaps The coverage gaps that put a broadcast in doubt, as a result of `mergeIntervals`.
 */
export const toBroadcastView = (
  { onAirPeriods, onAirWarnings = [], ...stored }: StoredBroadcast,
  now: number,
  range?: Interval,
  gaps: readonly Interval[] = [],
): Broadcast => {
  const start = getLatestBroadcastStart(stored)
  const end = getEarliestBroadcastEnd(stored) ?? now
  // These are NaN if the broadcast has no such bound.
  const earliestStart = Date.parse(stored.startedAt ?? stored.startedWithin?.after ?? '')
  const latestEnd = Date.parse(stored.endedAt ?? stored.endedWithin?.by ?? '')
  const broadcast = {
    ...stored,
    secondsAtLeast: Math.max(0, end - start) / 1000,
    includesIdleTime: stored.cause === idleTimeoutCause,
    ...sumOnAirTime(onAirPeriods, now),
    onAirWarnings,
    overlapsGap: overlapsAnyInterval(gaps, earliestStart, latestEnd),
  }
  if (!range) {
    return broadcast
  }
  return {
    ...broadcast,
    secondsInRange: Math.max(0, Math.min(end, range.to) - Math.max(start, range.from)) / 1000,
    totalsInRange: range.from < latestEnd && latestEnd <= range.to,
  }
}
