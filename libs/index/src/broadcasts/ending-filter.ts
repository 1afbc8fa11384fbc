import type { EndingKind, Interval } from '#room'
import type { BroadcastColumns } from './broadcast-columns.js'

/** Selects broadcasts by whether, how, and when they ended. Times are RFC 3339. */
export interface EndingFilter {
  readonly status?: 'live' | 'ended' | undefined
  readonly ending?: readonly EndingKind[] | undefined
  /** Matches broadcasts with `endedFrom` < end ≤ `endedTo`. If the end is known only within bounds, the upper bound counts. */
  readonly endedFrom?: string | undefined
  readonly endedTo?: string | undefined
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
  { columns, findStringIds }: BroadcastColumns,
  filter: EndingFilter,
): ((broadcast: number) => boolean) | undefined => {
  const { status, ending, endedFrom, endedTo } = filter
  const period = (endedFrom ?? endedTo) === undefined ? undefined : getEndingRange(filter)
  if (status === undefined && ending === undefined && period === undefined) {
    return undefined
  }
  const kinds = findStringIds(ending)
  return (broadcast) => {
    // The end is NaN while the broadcast is live.
    const end = columns.latest[broadcast]!
    return (
      (status === undefined || Number.isNaN(end) === (status === 'live')) &&
      (period === undefined || (period.from < end && end <= period.to)) &&
      (kinds === undefined || kinds.has(columns.ending[broadcast]!))
    )
  }
}
