/** Builds the API representation of a broadcast by adding the values that depend on the current time or the requested time range. */
import type { Broadcast, StoredBroadcast } from './broadcasts.js'
import type { Interval } from './intervals.js'
import { getEarliestBroadcastEnd, getLatestBroadcastStart } from './known-periods.js'
import { sumOnAirTime } from './on-air/certain-time.js'

/** The `cause` that the vendor reports when it closes a room after an idle period. */
export const idleTimeoutCause = 'DestroyBySystem'

/**
 * Builds the API representation of a stored broadcast.
 * @param now The current time in Unix milliseconds. The duration of a live broadcast is measured up to this time.
 * @param range If set, the result includes `secondsInRange` and `totalsInRange`. Use `-Infinity` or `Infinity` for an unbounded side.
 */
export const toBroadcastView = (
  { onAirPeriods, onAirWarnings = [], ...stored }: StoredBroadcast,
  now: number,
  range?: Interval,
): Broadcast => {
  const start = getLatestBroadcastStart(stored)
  const end = getEarliestBroadcastEnd(stored) ?? now
  const broadcast = {
    ...stored,
    secondsAtLeast: Math.max(0, end - start) / 1000,
    includesIdleTime: stored.cause === idleTimeoutCause,
    ...sumOnAirTime(onAirPeriods, now),
    onAirWarnings,
  }
  if (!range) {
    return broadcast
  }
  const latestEnd = stored.endedAt ?? stored.endedWithin?.by
  return {
    ...broadcast,
    secondsInRange: Math.max(0, Math.min(end, range.to) - Math.max(start, range.from)) / 1000,
    totalsInRange: latestEnd !== undefined && range.from < Date.parse(latestEnd) && Date.parse(latestEnd) <= range.to,
  }
}
