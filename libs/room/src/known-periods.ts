import type { Broadcast, StoredBroadcast } from './broadcasts.js'

/** The certain part of one owner's time, in Unix milliseconds. */
export interface KnownOwnerPeriod {
  /** `null`: nobody knows who it was. */
  readonly account: string | null
  readonly from: number
  /** `null`: it lasts. */
  readonly to: number | null
}

const certainStartOf = ({ startedAt, startedWithin }: StoredBroadcast): number => Date.parse(startedAt ?? startedWithin!.by)

/** Until when a broadcast certainly lasted, in Unix milliseconds; null while it does. */
export const getEarliestBroadcastEnd = (broadcast: StoredBroadcast): number | null => {
  const start = certainStartOf(broadcast)
  const end = broadcast.endedAt ?? broadcast.endedWithin?.after
  return broadcast.status === 'live' ? null : end ? Math.max(Date.parse(end), start) : start
}

/**
 * Adds the time during which the room is known to have been open.
 * @param now Unix milliseconds; a live broadcast counts up to this time
 */
export const withSecondsAtLeast = (broadcast: StoredBroadcast, now: number): Broadcast => {
  const openMs = (getEarliestBroadcastEnd(broadcast) ?? now) - certainStartOf(broadcast)
  return { ...broadcast, secondsAtLeast: Math.max(0, openMs) / 1000 }
}

/** The certain times of a broadcast's owners, which add up to `secondsAtLeast`. Never empty, so that summaries count every broadcast. */
export const getKnownOwnerPeriods = (broadcast: StoredBroadcast): readonly KnownOwnerPeriod[] => {
  const start = certainStartOf(broadcast)
  const end = getEarliestBroadcastEnd(broadcast)
  const times = broadcast.owners.flatMap(({ account, since, until }) => {
    const from = since === null ? start : Date.parse(since)
    const to = until === null ? end : Date.parse(until)
    return to !== null && (to < from || (to === from && account === null)) ? [] : [{ account, from, to }]
  })
  return times.length > 0 ? times : [{ account: null, from: start, to: end }]
}

/**
 * The account that owned it longest. The totals of a broadcast count for this account: the vendor gives one figure for all of its owners.
 */
export const findLongestOwner = (times: readonly KnownOwnerPeriod[]): string | null => {
  const sums = new Map<string | null, number>()
  for (const { account, from, to } of times) {
    sums.set(account, (sums.get(account) ?? 0) + (to ?? Infinity) - from)
  }
  return [...sums].toSorted(([, a], [, b]) => (a === b ? 0 : b - a))[0]?.[0] ?? null
}
