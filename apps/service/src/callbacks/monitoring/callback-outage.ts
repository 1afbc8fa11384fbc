import type { TimeSpan } from '#room'

interface CallbackTraffic {
  /** The changes found in the last hour that no callback reported. */
  readonly lost: number
  /** The callbacks that arrived in the last hour. */
  readonly received: number
  /** Whether no callback has arrived since the last unreported change was found. */
  readonly isSilent: boolean
}

interface LossEvidence {
  /** For each lost callback, the period from when its room was last seen unchanged to when the change was found. */
  readonly losses: readonly TimeSpan[]
  /** The callbacks that arrived in the last hour. */
  readonly received: number
  readonly lastCallbackAt: number
  readonly now: number
}

/** One lost callback is never an outage. */
export const minLosses = 2
export const lossWindowMs = 3_600_000
/** Losses are judged only for this long. Otherwise, those of a busy hour would become a large share when the traffic falls. */
const freshLossMs = 300_000
const minEarlierOutageMs = 60_000
const maxIsolatedLossRatio = 0.05
const minLossesInSilence = 3

/** Distinguishes a delivery problem, which an operator must fix, from the occasional callback that is lost in transit. */
export const isCallbackOutage = ({ lost, received, isSilent }: CallbackTraffic): boolean => {
  const isLargeShare = lost >= received * maxIsolatedLossRatio
  // When an outage begins, the last hour still has many callbacks, so the share alone would report it late.
  return isSilent ? isLargeShare || lost >= minLossesInSilence : isLargeShare && lost > 1
}

/** If the losses amount to an outage, returns the period from its start to its detection. Times are Unix milliseconds. */
export const findLossOutage = ({ losses, received, lastCallbackAt, now }: LossEvidence): TimeSpan | undefined => {
  const foundAt = Math.max(...losses.map(({ to }) => to))
  const isOutage = ({ length: lost }: readonly TimeSpan[], isSilent: boolean): boolean =>
    now - foundAt < freshLossMs && lost >= minLosses && isCallbackOutage({ lost, received, isSilent })
  const lossesInSilence = losses.filter(({ to }) => to >= lastCallbackAt)
  if (!isOutage(lossesInSilence, true)) {
    return isOutage(losses, false) ? { from: Math.min(...losses.map(({ from }) => from)), to: foundAt } : undefined
  }
  // If no room could be checked for long before the last callback, as during a network failure, the losses may be from that time.
  const lastSeenTimes = lossesInSilence.map(({ from }) => from)
  const mayBeEarlier = lastCallbackAt - Math.max(...lastSeenTimes) > Math.max(minEarlierOutageMs, foundAt - lastCallbackAt)
  return { from: mayBeEarlier || lastCallbackAt === -Infinity ? Math.min(...lastSeenTimes) : lastCallbackAt, to: foundAt }
}
