import type { Initiator, Interval } from '#room'
import type { BroadcastColumns } from './broadcast-columns.js'
import type { AnyOf } from '../common/paging.js'

/** Selects broadcasts by whether, how, and when they ended. Times are RFC 3339. */
export interface EndingFilter {
  readonly status?: 'live' | 'ended' | undefined
  readonly ending?: readonly Initiator[] | undefined
  /** Matches broadcasts with `endedFrom` < end ≤ `endedTo`. If the end is known only within bounds, the upper bound counts. */
  readonly endedFrom?: string | undefined
  readonly endedTo?: string | undefined
  /** With `owner`, a broadcast that this account ended itself is no takedown. */
  readonly takedown?: boolean | undefined
}

interface OwnerFilter {
  readonly owner?: AnyOf | undefined
}

/** Returns the period in which the selected broadcasts end, if the filter sets one. Live broadcasts end at Infinity. */
export const getEndingRange = ({ status, endedFrom, endedTo }: EndingFilter): Interval | undefined => {
  if (endedFrom === undefined && endedTo === undefined) {
    return status === 'live' ? { from: Infinity, to: Infinity } : undefined
  }
  return { from: endedFrom === undefined ? -Infinity : Date.parse(endedFrom), to: endedTo === undefined ? Infinity : Date.parse(endedTo) }
}

/** Returns a test of a broadcast's number, or undefined if the filter selects every broadcast. */
export const createEndingMatcher = (
  broadcasts: BroadcastColumns,
  filter: EndingFilter & OwnerFilter,
): ((broadcast: number) => boolean) | undefined => {
  const { columns, findStringIds } = broadcasts
  const { status, ending, endedFrom, endedTo, takedown } = filter
  const period = (endedFrom ?? endedTo) === undefined ? undefined : getEndingRange(filter)
  if ((status ?? ending ?? period ?? takedown) === undefined) {
    return undefined
  }
  const kinds = findStringIds(ending)
  const isTakedown = createTakedownTest(broadcasts, filter)
  return (broadcast) => {
    // The end is NaN while the broadcast is live.
    const end = columns.latest[broadcast]!
    return (
      (status === undefined || Number.isNaN(end) === (status === 'live')) &&
      (period === undefined || (period.from < end && end <= period.to)) &&
      (kinds === undefined || kinds.has(columns.ending[broadcast]!)) &&
      (takedown === undefined || takedown === isTakedown(broadcast))
    )
  }
}

const createTakedownTest = ({ columns, findStringIds, intern, ownersOf }: BroadcastColumns, { owner }: OwnerFilter) => {
  const [owners, nobody] = [findStringIds(owner), intern(null)]
  return (broadcast: number): boolean => {
    const author = columns.takenDownBy[broadcast]!
    if (author === nobody || !owners?.has(author)) {
      return author !== nobody
    }
    return ownersOf(broadcast)?.some(({ account }) => account !== author && owners.has(account)) === true
  }
}
