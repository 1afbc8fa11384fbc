import type { DescribedGap } from '#ledger/coverage'
import { isBriefRestart, toCoverageGap, type CoverageGap } from '#room'

export interface ListedCoverageGap extends Omit<CoverageGap, 'cleanStop'> {
  /** Present for a clean restart of under a minute, in which a socket or a proxy held the callbacks. */
  readonly briefRestart?: true
  /** Why an administrator declared the gap. */
  readonly reason?: string | undefined
}

export const presentGap = (gap: DescribedGap): ListedCoverageGap => {
  const { from, to, cause } = toCoverageGap(gap)
  return { from, to, cause, ...(isBriefRestart(gap) && { briefRestart: true }), reason: gap.reason, resolution: gap.resolution }
}
