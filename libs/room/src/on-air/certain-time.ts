/**
 * Adds up the time that accounts spent on air. If the exact start or end of a period is unknown, the shortest possible duration is used.
 */
import { getTotalCoveredMs, type Interval } from '../time/intervals.js'
import { getLatestOnAirStart, type OnAirPeriod } from './periods.js'

export interface AccountOnAir {
  readonly account: string
  /**
   * The minimum time that the account is known to have been on air, in seconds.
   * @fraction
   */
  readonly seconds: number
}

export interface BroadcastOnAirSummary {
  /** How long each account is known to have been on air, longest first. It is `null` if no seat events were recorded for this broadcast. */
  readonly onAir: readonly AccountOnAir[] | null
  /**
   * The number of seconds in which at least one account is known to have been on air. It is `null` if no seat events were recorded for this
   * broadcast.
   * @fraction
   */
  readonly onAirSeconds: number | null
}

/**
 * Returns the part of a period in which the account is known to have been on air, in Unix milliseconds. `to` is `null` if the period is
 * ongoing.
 */
export const getKnownOnAirInterval = (
  period: OnAirPeriod,
): { readonly account: string; readonly from: number; readonly to: number | null } => {
  const end = period.until ?? period.untilWithin?.after
  return { account: period.account, from: Date.parse(getLatestOnAirStart(period)), to: end ? Date.parse(end) : null }
}

/**
 * Adds up the on-air time of a broadcast, per account and overall.
 * @param now The current time in Unix milliseconds. Ongoing periods are measured up to this time.
 */
export const sumOnAirTime = (periods: readonly OnAirPeriod[] | undefined, now: number): BroadcastOnAirSummary => {
  if (!periods) {
    return { onAir: null, onAirSeconds: null }
  }
  const intervals = periods.map(getKnownOnAirInterval).map(({ account, from, to }) => ({ account, from, to: to ?? Math.max(from, now) }))
  const toSeconds = (selection: readonly Interval[]): number => getTotalCoveredMs(selection) / 1000
  const onAir = [...Map.groupBy(intervals, ({ account }) => account)]
    .map(([account, ownIntervals]) => ({ account, seconds: toSeconds(ownIntervals) }))
    .toSorted((a, b) => b.seconds - a.seconds)
  return { onAir, onAirSeconds: toSeconds(intervals) }
}

/** Returns how many seconds these accounts are known to have been on air within a range. Each account's time counts. */
export const sumOnAirTimeOf = (periods: readonly OnAirPeriod[], accounts: readonly string[], range: Interval, now: number): number => {
  const intervals = periods
    .filter(({ account }) => accounts.includes(account))
    .map(getKnownOnAirInterval)
    .map(({ account, from, to }) => ({ account, from: Math.max(from, range.from), to: Math.min(to ?? now, range.to) }))
    .filter(({ from, to }) => from < to)
  const intervalsByAccount = Map.groupBy(intervals, ({ account }) => account)
  return [...intervalsByAccount.values()].reduce((sum, ownIntervals) => sum + getTotalCoveredMs(ownIntervals), 0) / 1000
}
