// Tells a callback that was refused from a replayed request. A signature covers only its time, so that time identifies it.
import { signatureToleranceMs } from '#live-engine/wire'
import { silentAfterMs, type GapSpan, type InstanceRun, type TimeSpan } from '#room'

/** A period in which a run refused requests with valid signatures that were new to it. `signedAt` is the time of the last signature. */
export type SignedRefusal = TimeSpan & { readonly runId: string; readonly signedAt: number }

/** Signatures have whole seconds, so this covers more than an hour. */
const maxSignatures = 5_000
/** A signature from before the record began may have been accepted then. Within this margin, a wrong time zone is more likely. */
const maxClockErrorMs = 24 * 3_600_000

/** The signatures that this process has seen. */
export class SeenSignatures {
  private readonly times = new Set<number>()
  private evictedUntil = -Infinity

  /** Returns true if the signature is certain to be new. */
  add(signedAt: number): boolean {
    if (signedAt <= this.evictedUntil || this.times.has(signedAt)) {
      return false
    }
    this.times.add(signedAt)
    if (this.times.size > maxSignatures) {
      this.evictedUntil = Math.min(...this.times)
      this.times.delete(this.evictedUntil)
    }
    return true
  }
}

/** Returns true if another run may have received the signature. Running instances must have reported since the refusal. */
export const mayBeReplay = (refusal: SignedRefusal, runs: readonly InstanceRun[], gaps: readonly GapSpan[]): boolean => {
  const { signedAt, runId } = refusal
  const wasValidDuring = (from: number, to: number): boolean =>
    from - signatureToleranceMs <= signedAt && signedAt <= to + signatureToleranceMs
  const mayHaveReceived = ({ signedRange, startedAt, until, cleanStop }: InstanceRun): boolean => {
    if (!signedRange) {
      return wasValidDuring(startedAt, until + silentAfterMs)
    }
    const [first = Infinity, last = -Infinity] = signedRange
    const isReportComplete = cleanStop === true || until + 1 >= refusal.to
    return (first <= signedAt && signedAt <= last) || (!isReportComplete && wasValidDuring(until, until + silentAfterMs))
  }
  return (
    runs.some((run) => run.id !== runId && mayHaveReceived(run)) ||
    runs.every(({ startedAt }) => signedAt < startedAt - maxClockErrorMs) ||
    gaps.some(({ cause, from, to }) => (cause === 'restored' || cause === 'instance-silent') && wasValidDuring(from, to))
  )
}
