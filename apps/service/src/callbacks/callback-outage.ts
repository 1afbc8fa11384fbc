interface CallbackTraffic {
  /** The changes found in the last hour that no callback reported. */
  readonly lost: number
  /** The callbacks that arrived in the last hour. */
  readonly received: number
  /** Whether no callback has arrived since the last unreported change was found. */
  readonly isSilent: boolean
}

const maxIsolatedLossRatio = 0.05
const minLossesInSilence = 3

/** Distinguishes a delivery problem, which an operator must fix, from the occasional callback that is lost in transit. */
export const isCallbackOutage = ({ lost, received, isSilent }: CallbackTraffic): boolean => {
  const isLargeShare = lost >= received * maxIsolatedLossRatio
  // When an outage begins, the last hour still has many callbacks, so the share alone would report it late.
  return isSilent ? isLargeShare || lost >= minLossesInSilence : isLargeShare && lost > 1
}
