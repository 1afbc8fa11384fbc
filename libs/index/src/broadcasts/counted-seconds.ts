import type { Interval } from '#room'
import type { BroadcastColumns } from './broadcast-columns.js'
import { createOwnerTest } from './owner-filter.js'
import { getEndOrNow, getOwnerPeriods } from './totals/totals-query.js'

/**
 * Computes a sort column: how long each broadcast was open within a range. With owners, only their time counts.
 * @param now In Unix milliseconds. No later time counts, so a broadcast keeps its value if it ends or changes hands between two pages.
 */
export const measureCountedSeconds = (
  broadcasts: BroadcastColumns,
  owner: readonly string[] | undefined,
  now: number,
  range: Interval = { from: -Infinity, to: Infinity },
): Float64Array => {
  const { columns } = broadcasts
  const owners = broadcasts.findStringIds(owner)
  const isOwned = createOwnerTest(broadcasts, owner, new Set())
  const measure = (from: number, to: number): number =>
    Math.max(0, Math.min(getEndOrNow(from, to, now), range.to, now) - Math.max(from, range.from)) / 1000
  const seconds = new Float64Array(broadcasts.size())
  for (const broadcast of broadcasts.findCandidates(range.from, range.to)) {
    if (!isOwned(broadcast)) {
      continue
    }
    seconds[broadcast] = owners
      ? getOwnerPeriods(broadcasts, broadcast).reduce(
          (sum, { account, from, to }) => sum + (owners.has(account) ? measure(from, to) : 0),
          0,
        )
      : measure(columns.from[broadcast]!, columns.to[broadcast]!)
  }
  return seconds
}
