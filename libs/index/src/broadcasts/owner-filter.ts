/** Selects the broadcasts of some accounts. Each test takes a broadcast's number. */
import type { Interval } from '#room'
import type { BroadcastColumns } from './broadcast-columns.js'
import { getEndOrNow } from './totals/totals-query.js'

type BroadcastTest = (broadcast: number) => boolean

/**
 * Tests whether one of the accounts owned the room. Without accounts, every broadcast passes.
 * @param untimedBroadcasts The broadcasts that one of the accounts has owned without any known time.
 */
export const createOwnerTest = (
  { columns: { leader, isShared }, findStringIds, ownersOf }: BroadcastColumns,
  accounts: readonly string[] | undefined,
  untimedBroadcasts: ReadonlySet<number>,
): BroadcastTest => {
  const ids = findStringIds(accounts)
  // This spares most scans a lookup for each broadcast.
  const hasUntimedBroadcasts = untimedBroadcasts.size > 0
  return (broadcast) =>
    ids === undefined ||
    ids.has(leader[broadcast]!) ||
    (hasUntimedBroadcasts && untimedBroadcasts.has(broadcast)) ||
    (isShared[broadcast] === 1 && ownersOf(broadcast)!.some(({ account }) => ids.has(account)))
}

/** Tests whether one of the accounts is known to have been on air within the range. */
export const createOnAirTest = (
  { columns: { hasOnAir }, findStringIds, onAirOf }: BroadcastColumns,
  accounts: readonly string[],
  now: number,
  range: Interval = { from: -Infinity, to: Infinity },
): BroadcastTest => {
  const ids = findStringIds(accounts)!
  return (broadcast) =>
    hasOnAir[broadcast] === 1 &&
    onAirOf(broadcast).some(({ account, from, to }) => ids.has(account) && from < range.to && getEndOrNow(from, to, now) > range.from)
}
