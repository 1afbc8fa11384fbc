import { signatureToleranceMs } from '#live-engine/wire'
import type { Coverage } from '../coverage.js'
import type { RunTracker } from '../run-tracker.js'
import { mayBeReplay, type SignedRefusal } from '../signatures.js'

export interface RefusalJudgeDeps {
  readonly coverage: Coverage
  readonly tracker: RunTracker
  /** How far the local clock is ahead of the vendor's, or 0 if that is unknown. */
  readonly getClockLeadMs: () => number
}

/** Turns the correctly signed requests that were refused into `rejecting` gaps, unless they may be replays. */
export const judgeRefusals = (refusals: readonly SignedRefusal[], { coverage, tracker, getClockLeadMs }: RefusalJudgeDeps): void => {
  const leadMs = getClockLeadMs()
  for (const refusal of refusals) {
    const { from, to, signedAt } = refusal
    // If the local clock is wrong, a fresh callback looks like a replay of one that another instance accepted. The vendor's clock tells them apart.
    const isClockWrong = Math.abs(leadMs) > signatureToleranceMs && Math.abs(to - leadMs - signedAt) <= signatureToleranceMs
    if (isClockWrong || !mayBeReplay(refusal, coverage.runs, coverage.findGaps({ from: -Infinity, to: Infinity }))) {
      tracker.recordRejection({ from, to })
    }
    if (isClockWrong) {
      // Facts are dated by the vendor's clock, which a signature rounds down to the second.
      tracker.recordRejection({ from: signedAt - (to - from), to: signedAt + 1_000 })
    }
  }
  tracker.arrival.forgetRefusals(refusals)
}
