/** Computes the periods in which a broadcast is known to have been live. Only these periods count toward broadcast summaries. */
import type { StoredBroadcast } from './broadcasts.js'

type BroadcastTimes = Pick<StoredBroadcast, 'status' | 'startedAt' | 'startedWithin' | 'endedAt' | 'endedWithin' | 'owners'>

/** A period in which a broadcast is known to have been live under one owner. Times are Unix milliseconds. */
export interface KnownOwnerPeriod {
  /** `null` if the owner is unknown. */
  readonly account: string | null
  readonly from: number
  /** `null` if the period is ongoing. */
  readonly to: number | null
}

/** Returns the latest time at which a broadcast could have started, in Unix milliseconds. */
export const getLatestBroadcastStart = ({ startedAt, startedWithin }: BroadcastTimes): number => Date.parse(startedAt ?? startedWithin!.by)

/** Returns the earliest time at which a broadcast could have ended, in Unix milliseconds, or `null` if it is still live. */
export const getEarliestBroadcastEnd = (broadcast: BroadcastTimes): number | null => {
  if (broadcast.status === 'live') {
    return null
  }
  const start = getLatestBroadcastStart(broadcast)
  const end = broadcast.endedAt ?? broadcast.endedWithin?.after
  return end ? Math.max(Date.parse(end), start) : start
}

/**
 * Returns the ownership periods of a broadcast. Their durations add up to `secondsAtLeast`. At least one period is always returned, so that
 * no broadcast is missing from the summaries.
 */
export const getKnownOwnerPeriods = (broadcast: BroadcastTimes): readonly KnownOwnerPeriod[] => {
  const start = getLatestBroadcastStart(broadcast)
  const end = getEarliestBroadcastEnd(broadcast)
  const periods = broadcast.owners.flatMap(({ account, since, until }) => {
    const from = since === null ? start : Date.parse(since)
    const to = until === null ? end : Date.parse(until)
    return to !== null && (to < from || (to === from && account === null)) ? [] : [{ account, from, to }]
  })
  return periods.length > 0 ? periods : [{ account: null, from: start, to: end }]
}

/**
 * Returns the account that owned a broadcast the longest. The broadcast's statistics are credited to this account, because the vendor
 * does not break them down by owner.
 */
export const findLongestServingOwner = (periods: readonly KnownOwnerPeriod[]): string | null => {
  const totals = new Map<string | null, number>()
  for (const { account, from, to } of periods) {
    totals.set(account, (totals.get(account) ?? 0) + (to ?? Infinity) - from)
  }
  return [...totals].toSorted(([, a], [, b]) => (a === b ? 0 : b - a))[0]?.[0] ?? null
}
