/**
 * The drift scan pauses when the number of missing rooms exceeds both this threshold and 10% of the rooms checked in the last hour. For
 * example, 11 missing rooms out of 100 pause the scan, but 11 out of 200 do not.
 */
export const missingRoomThreshold = 10
const maxMissingShare = 0.1
const windowMs = 3_600_000
/** Only the most recently checked rooms are tracked, which limits memory use to a few megabytes. */
const maxTrackedRooms = 50_000

/**
 * Tracks rooms that the vendor cannot find. A few missing rooms were probably destroyed without a callback. If most rooms are missing, the
 * service may be connected to the wrong application or to an empty one. The two cases can be told apart only after other rooms are checked.
 */
export const createMissingRoomTracker = () => {
  /** The latest result for each room that was checked in the last hour, oldest first. */
  const checks = new Map<string, { readonly isMissing: boolean; readonly at: number }>()
  const unconfirmed = new Set<string>()
  let missingCount = 0
  let checksSinceFirstMissing = 0
  /** True if the set of unconfirmed missing rooms has never been empty since the current scan started. */
  let hadUnconfirmedAtRoundStart = false
  let hasCheckedAllRooms = false

  const forget = (roomId: string): void => {
    if (checks.get(roomId)?.isMissing) {
      missingCount -= 1
    }
    checks.delete(roomId)
  }

  return {
    recordCheck: (roomId: string, isMissing: boolean): void => {
      const now = performance.now()
      forget(roomId)
      checks.set(roomId, { isMissing, at: now })
      if (isMissing) {
        missingCount += 1
      }
      for (const [oldest, { at }] of checks) {
        if (now - at <= windowMs && checks.size <= maxTrackedRooms) {
          break
        }
        forget(oldest)
      }
      if (isMissing) {
        unconfirmed.add(roomId)
      } else {
        unconfirmed.delete(roomId)
      }
      checksSinceFirstMissing = unconfirmed.size === 0 ? 0 : checksSinceFirstMissing + 1
      if (unconfirmed.size === 0) {
        hadUnconfirmedAtRoundStart = false
      }
    },
    /** Returns true if so many rooms are missing that an administrator must approve their deletion. */
    areTooMany: (): boolean => missingCount > missingRoomThreshold && missingCount > checks.size * maxMissingShare,
    /** The rooms that are missing at the vendor but not yet confirmed as destroyed, in the order in which they were detected. */
    unconfirmed: unconfirmed as ReadonlySet<string>,
    countChecked: (): number => checks.size,
    /**
     * Removes and returns the unconfirmed missing rooms once there is enough evidence that they were destroyed. The evidence is sufficient
     * if the vendor found at least 90% of the rooms checked since the first missing room was detected, or if every room has been checked.
     */
    takeCredible: (): readonly string[] => {
      if (unconfirmed.size === 0 || !(hasCheckedAllRooms || unconfirmed.size <= checksSinceFirstMissing * maxMissingShare)) {
        return []
      }
      const credible = [...unconfirmed]
      unconfirmed.clear()
      checksSinceFirstMissing = 0
      hadUnconfirmedAtRoundStart = hasCheckedAllRooms = false
      return credible
    },
    /** Call this after the drift scan has finished checking every room once. */
    endRound: (): void => {
      hasCheckedAllRooms = hadUnconfirmedAtRoundStart
      hadUnconfirmedAtRoundStart = unconfirmed.size > 0
    },
  }
}
