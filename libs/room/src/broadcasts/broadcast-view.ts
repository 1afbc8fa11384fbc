/** Builds the API representation of a broadcast by adding the values that depend on the current time, the requested range, or coverage. */
import type { Broadcast, StoredBroadcast } from './broadcasts.js'
import { idleTimeoutCause } from '../attribution/initiator.js'
import { findLongestServingOwner, getEarliestBroadcastEnd, getKnownOwnerPeriods, getLatestBroadcastStart } from './known-periods.js'
import { sumOnAirTime, sumOnAirTimeOf } from '../on-air/certain-time.js'
import { overlapsAnyInterval, type Interval } from '../time/intervals.js'

/**
 * Builds the API representation of a stored broadcast.
 * @param now The current time in Unix milliseconds. The duration of a live broadcast is measured up to this time.
 * @param range If set, the result includes `secondsInRange` and `totalsInRange`. Use `-Infinity` or `Infinity` for an unbounded side.
 * @param gaps The coverage gaps that put a broadcast in doubt, as a result of `mergeIntervals`.
 * @param owners If set, the result includes `ownerSeconds`, `ownerOnAirSeconds`, and `ownerHasTotals`.
 */
export const toBroadcastView = (
  { onAirPeriods, onAirWarnings = [], ...stored }: StoredBroadcast,
  now: number,
  range?: Interval,
  gaps: readonly Interval[] = [],
  owners?: readonly string[],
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
  const { from, to } = range ?? { from: -Infinity, to: Infinity }
  const getMsInRange = (since: number, until: number): number => Math.max(0, Math.min(until, to) - Math.max(since, from))
  const totalsInRange = from < latestEnd && latestEnd <= to
  const inRange = range && { secondsInRange: getMsInRange(start, end) / 1000, totalsInRange }
  if (!owners) {
    return { ...broadcast, ...inRange }
  }
  const periods = getKnownOwnerPeriods(stored)
  const isRequested = (account: string | null): boolean => account !== null && owners.includes(account)
  const ownedMs = periods.reduce((sum, period) => sum + (isRequested(period.account) ? getMsInRange(period.from, period.to ?? now) : 0), 0)
  return {
    ...broadcast,
    ...inRange,
    ownerSeconds: ownedMs / 1000,
    ownerOnAirSeconds: onAirPeriods ? sumOnAirTimeOf(onAirPeriods, owners, { from, to }, now) : null,
    ownerHasTotals: totalsInRange && isRequested(findLongestServingOwner(periods)),
  }
}
