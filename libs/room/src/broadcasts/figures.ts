import type { Broadcast } from './broadcasts.js'
import { findLongestServingOwner, getKnownOwnerPeriods } from './known-periods.js'

/** What a dispute about one broadcast turns on. */
export interface BroadcastFigures extends Pick<Broadcast, 'secondsAtLeast' | 'statistics' | 'onAir'> {
  /** The account that gets all of the statistics. */
  readonly creditedOwner: string | null
  /** True if the broadcast is uncertain, has warnings about its time on air, or is still live. */
  readonly mayBeIncomplete: boolean
}

export const getBroadcastFigures = (broadcast: Broadcast): BroadcastFigures => {
  const { secondsAtLeast, statistics, onAir, uncertain, onAirWarnings, status } = broadcast
  const creditedOwner = findLongestServingOwner(getKnownOwnerPeriods(broadcast))
  return { secondsAtLeast, statistics, onAir, creditedOwner, mayBeIncomplete: uncertain || onAirWarnings.length > 0 || status === 'live' }
}
