import type { Model } from './model/model.js'

/** A service that refuses every decision violates no invariant, so tests also require that some succeed. */
export interface DecisionCounts {
  readonly erasures: number
  readonly holds: number
  readonly releases: number
  readonly resolutions: number
  readonly reopenings: number
  readonly repairs: number
  readonly conflicts: number
}

export const countDecisions = ({
  erasures,
  holds,
  resolutionCount,
  reopeningCount,
  lostRecordCount,
  conflictCount,
}: Model): DecisionCounts => ({
  erasures: [...erasures].filter(({ erasureId }) => erasureId).length,
  holds: holds.filter(({ holdId }) => holdId).length,
  releases: holds.filter(({ status }) => status === 'released').length,
  resolutions: resolutionCount,
  reopenings: reopeningCount,
  repairs: lostRecordCount,
  conflicts: conflictCount,
})

/** Describes each kind of decision that succeeded less often than required, over all the lifetimes. */
export const listShortfalls = (lifetimes: readonly DecisionCounts[], required: Partial<DecisionCounts>): string[] =>
  Object.entries(required).flatMap(([kind, minimum]) => {
    const total = lifetimes.reduce((sum, counts) => sum + counts[kind as keyof DecisionCounts], 0)
    return total < minimum ? [`Only ${total} ${kind} succeeded (minimum: ${minimum})`] : []
  })
