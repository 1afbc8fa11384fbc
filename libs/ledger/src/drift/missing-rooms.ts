/** A walk is held when more rooms than this, and more than a tenth of those that were looked at within an hour, are missing. */
export const missingRoomThreshold = 10
const tenth = 0.1
const hourMs = 3_600_000
/** Of more rooms only the latest looks count: a few megabytes at most. */
const maxRemembered = 50_000

/**
 * Tells rooms that ended without a callback from a vendor that shows nothing, as another application or an empty one would: one
 * room that is missing says little before others were looked at.
 */
export const createMissingRoomTracker = () => {
  /** The latest look of each room within the hour, the newest last. */
  const looks = new Map<string, { readonly isMissing: boolean; readonly at: number }>()
  const doubted = new Set<string>()
  let missing = 0
  let looksSinceDoubt = 0
  /** True if there were doubts at the beginning of the round, or at its end. */
  let wasDoubtful = false
  let allLookedAt = false

  const forget = (roomId: string): void => {
    if (looks.get(roomId)?.isMissing) {
      missing -= 1
    }
    looks.delete(roomId)
  }

  return {
    /** Counts a look. */
    count: (roomId: string, isMissing: boolean): void => {
      const now = performance.now()
      forget(roomId)
      looks.set(roomId, { isMissing, at: now })
      if (isMissing) {
        missing += 1
      }
      for (const [oldest, { at }] of looks) {
        if (now - at <= hourMs && looks.size <= maxRemembered) {
          break
        }
        forget(oldest)
      }
      if (isMissing) {
        doubted.add(roomId)
      } else {
        doubted.delete(roomId)
      }
      looksSinceDoubt = doubted.size === 0 ? 0 : looksSinceDoubt + 1
      if (doubted.size === 0) {
        wasDoubtful = false
      }
    },
    /** True if too many are missing to be believed without an administrator. */
    areTooMany: (): boolean => missing > missingRoomThreshold && missing > looks.size * tenth,
    /** Unconfirmed rooms, in the order in which they were found. */
    doubted: doubted as ReadonlySet<string>,
    looked: (): number => looks.size,
    /**
     * Rooms that have become credible: since the first of them was found at least nine of ten rooms were there, or every room was looked
     * at. They are no longer doubted.
     */
    takeCredible: (): readonly string[] => {
      if (doubted.size === 0 || !(allLookedAt || doubted.size <= looksSinceDoubt * tenth)) {
        return []
      }
      const credible = [...doubted]
      doubted.clear()
      looksSinceDoubt = 0
      wasDoubtful = allLookedAt = false
      return credible
    },
    /** All rooms have had their turn, and all answers are in. */
    endRound: (): void => {
      allLookedAt = wasDoubtful
      wasDoubtful = doubted.size > 0
    },
  }
}
