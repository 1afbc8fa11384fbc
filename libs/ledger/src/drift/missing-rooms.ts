/** The drift scan is put on hold when more than this many rooms, and more than 10% of those checked in the last hour, are missing. */
export const missingRoomThreshold = 10
const maxMissingShare = 0.1
const windowMs = 3_600_000
/** Only the most recently checked rooms are tracked, which limits memory use to a few megabytes. */
const maxTrackedRooms = 50_000

/**
 * Distinguishes rooms that ended without a callback from a vendor that finds no rooms at all, as the wrong or an empty application would.
 * A single missing room means little until other rooms have been checked.
 */
export const createMissingRoomTracker = () => {
  /** The latest check of each room within the last hour, oldest first. */
  const checks = new Map<string, { readonly isMissing: boolean; readonly at: number }>()
  const unconfirmed = new Set<string>()
  let missingCount = 0
  let checksSinceFirstMissing = 0
  /** True if unconfirmed rooms have existed since the current round started. */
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
    /** Returns true if so many rooms are missing that an administrator must decide. */
    areTooMany: (): boolean => missingCount > missingRoomThreshold && missingCount > checks.size * maxMissingShare,
    /** The missing rooms that are not confirmed yet, in the order in which they were found. */
    unconfirmed: unconfirmed as ReadonlySet<string>,
    countChecked: (): number => checks.size,
    /**
     * Removes and returns the unconfirmed rooms once it is credible that they are gone: either at least 90% of the checks since the first
     * of them found their room, or every room has been checked.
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
    /** Call this when every room has been visited and all checks have finished. */
    endRound: (): void => {
      hasCheckedAllRooms = hadUnconfirmedAtRoundStart
      hadUnconfirmedAtRoundStart = unconfirmed.size > 0
    },
  }
}
