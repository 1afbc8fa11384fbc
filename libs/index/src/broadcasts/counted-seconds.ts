import type { Interval } from '#room'
import type { BroadcastColumns } from './broadcast-columns.js'
import { getEndOrNow, getOwnerPeriods } from './totals/totals-query.js'

/**
 * Returns a function that computes how long a broadcast was open within a range. With owners, only their time counts.
 * @param now In Unix milliseconds. No later time counts, so a broadcast keeps its value if it ends or changes hands between two pages.
 */
export const createCountedSecondsMeter = (
  broadcasts: BroadcastColumns,
  owner: readonly string[] | undefined,
  now: number,
  range: Interval = { from: -Infinity, to: Infinity },
): ((broadcast: number) => number) => {
  const { columns } = broadcasts
  const owners = broadcasts.findStringIds(owner)
  const measure = (from: number, to: number): number =>
    Math.max(0, Math.min(getEndOrNow(from, to, now), range.to, now) - Math.max(from, range.from)) / 1000
  return (broadcast) =>
    owners
      ? getOwnerPeriods(broadcasts, broadcast).reduce(
          (sum, { account, from, to }) => sum + (owners.has(account) ? measure(from, to) : 0),
          0,
        )
      : measure(columns.from[broadcast]!, columns.to[broadcast]!)
}
