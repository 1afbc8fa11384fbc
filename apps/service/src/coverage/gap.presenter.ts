import type { DescribedGap } from '#ledger/coverage'
import { isBriefRestart, toCoverageGap, type CoverageGap } from '#room'

export interface ListedCoverageGap extends Omit<CoverageGap, 'cleanStop'> {
  /** Present for a clean restart of under a minute, unless the machine rebooted or the service runs on Kubernetes. */
  readonly briefRestart?: true
  /** Why an administrator declared the gap. */
  readonly reason?: string | undefined
}

export const presentGap = (gap: DescribedGap): ListedCoverageGap => {
  const { from, to, cause } = toCoverageGap(gap)
  return { from, to, cause, ...(isBriefRestart(gap) && { briefRestart: true }), reason: gap.reason, resolution: gap.resolution }
}
