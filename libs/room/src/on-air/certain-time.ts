/** Adds up time on air. Only certain time counts: from the latest possible start of a period to its earliest possible end. */
import { measureUnion, type Interval } from '../intervals.js'
import { getLatestOnAirStart, type OnAirPeriod } from './periods.js'

export interface AccountOnAir {
  readonly account: string
  /** @fraction */
  readonly seconds: number
}

export interface BroadcastOnAir {
  /** Each account's certain time on air, longest first. It is `null` if no seat was recorded for this broadcast. */
  readonly onAir: readonly AccountOnAir[] | null
  /** The time during which at least one account was certainly on air. It is `null` if no seat was recorded for this broadcast. @fraction */
  readonly onAirSeconds: number | null
}

/** Returns the part of a period in which the account was certainly on air, in Unix milliseconds. `to` is `null` until the period ends. */
export const getCertainOnAirTime = (
  period: OnAirPeriod,
): { readonly account: string; readonly from: number; readonly to: number | null } => {
  const end = period.until ?? period.untilWithin?.after
  return { account: period.account, from: Date.parse(getLatestOnAirStart(period)), to: end ? Date.parse(end) : null }
}

/** @param now Unix milliseconds. An account that is still on air counts up to this time. */
export const sumOnAirTime = (periods: readonly OnAirPeriod[] | undefined, now: number): BroadcastOnAir => {
  if (!periods) {
    return { onAir: null, onAirSeconds: null }
  }
  const intervals = periods.map(getCertainOnAirTime).map(({ account, from, to }) => ({ account, from, to: to ?? Math.max(from, now) }))
  const toSeconds = (some: readonly Interval[]): number => measureUnion(some) / 1000
  const onAir = [...Map.groupBy(intervals, ({ account }) => account)]
    .map(([account, ownIntervals]) => ({ account, seconds: toSeconds(ownIntervals) }))
    .toSorted((a, b) => b.seconds - a.seconds)
  return { onAir, onAirSeconds: toSeconds(intervals) }
}
