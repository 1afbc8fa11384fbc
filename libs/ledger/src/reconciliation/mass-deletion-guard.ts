import { maxRoomsPerMassDeletion, type MassDeletionHold, type DriftScanState, type MissingRoomsReport } from './drift-hold.js'
import type { GapEvidence } from './gap-evidence.js'
import { createMissingRoomTracker, missingRoomThreshold } from './missing-rooms.js'

/**
 * How long the drift scan's state may be cached, depending on which state it is in. The state is always reloaded before a room is marked as
 * destroyed.
 */
const refreshIntervalMs = { running: 10_000, accepted: 1_000, held: 1_000 }
/**
 * The maximum time that the scan keeps looking for missing rooms before it pauses. Collecting them first lets an administrator review them
 * all at once.
 */
const maxSurveyMs = 60_000
/**
 * Finding all missing rooms requires finishing the current scan and running one more, because the current scan has already passed some
 * rooms.
 */
const roundsToSurvey = 2

/**
 * Decides whether background reconciliation may mark a missing room as destroyed. If too many rooms are missing, the service may be
 * connected to the wrong application. The guard then pauses the drift scan until an administrator approves or discards the deletion.
 * Rooms that a coverage gap explains need no decision.
 * @param onHeld Called when this instance detects that the drift scan has been paused.
 */
export const createMassDeletionGuard = (
  hold: MassDeletionHold,
  gapEvidence: GapEvidence,
  onHeld: (findings: MissingRoomsReport) => void,
) => {
  let tracker = createMissingRoomTracker()
  /** The rooms of a hold that has ended. They are checked again before any other room, and marked as destroyed if they are still missing. */
  let recheckQueue: string[] = []
  /**
   * Set when too many rooms are missing. The scan then checks the remaining rooms before it pauses, and does not mark any room as
   * destroyed.
   */
  let survey: { readonly since: number; roundsLeft: number } | undefined
  let state: DriftScanState['state'] = 'running'
  /** The rooms whose deletion an administrator has approved. */
  let acceptedRoomIds: ReadonlySet<string> = new Set()
  /** The missing rooms that are too few to be suspect. */
  const credibleRoomIds = new Set<string>()
  /** The missing rooms that a coverage gap explains. They may be marked as destroyed even during a survey. */
  const explainedRoomIds = new Set<string>()
  let currentHold: DriftScanState['hold'] = null
  let lastVersion = ''
  let refreshedAt = -Infinity

  const refresh = async (): Promise<DriftScanState['state']> => {
    const { hold: latestHold, decision, ...current } = await hold.read()
    const version = [latestHold?.since, decision?.at, current.state].join()
    refreshedAt = performance.now()
    state = current.state
    if (version !== lastVersion) {
      lastVersion = version
      tracker = createMissingRoomTracker()
      survey = undefined
      acceptedRoomIds = new Set(state === 'accepted' ? latestHold?.roomIds : [])
      recheckQueue = [...acceptedRoomIds]
      credibleRoomIds.clear()
      explainedRoomIds.clear()
      currentHold = state === 'held' ? latestHold : null
      if (currentHold) {
        onHeld(currentHold)
      }
    }
    return state
  }
  const isSurveyComplete = (awaitsCallbacks: boolean): boolean =>
    survey !== undefined &&
    ((survey.roundsLeft <= 0 && !awaitsCallbacks) ||
      performance.now() - survey.since > maxSurveyMs ||
      tracker.unconfirmed.size >= maxRoomsPerMassDeletion)
  const clearCredibleRooms = (): void => {
    for (const roomId of survey ? [] : tracker.takeCredible()) {
      credibleRoomIds.add(roomId)
    }
  }
  const isCleared = (roomId: string): boolean => explainedRoomIds.has(roomId) || (credibleRoomIds.has(roomId) && !survey)
  const hasPermission = (roomId: string): boolean => (state === 'running' ? isCleared(roomId) : acceptedRoomIds.has(roomId))
  const forget = (roomId: string): void => {
    credibleRoomIds.delete(roomId)
    explainedRoomIds.delete(roomId)
  }
  const clearExplainedRooms = (roomIds: readonly string[]): void => {
    for (const roomId of roomIds) {
      tracker.recordCheck(roomId, false)
      explainedRoomIds.add(roomId)
    }
    if (!tracker.areTooMany()) {
      survey = undefined
    }
  }

  return {
    /**
     * If the vendor confirms this room, the missing rooms that a coverage gap explains no longer count, and a hold that depends on them ends.
     * The vendor is called only if there are such rooms.
     */
    explainMissingRooms: async (knownRoomId: string): Promise<void> => {
      const holdAtStart = currentHold
      const explanation = await gapEvidence.explain(holdAtStart?.roomIds ?? [...tracker.unconfirmed], knownRoomId)
      if (!explanation) {
        return
      }
      if (!holdAtStart) {
        clearExplainedRooms(explanation.roomIds.filter((roomId) => tracker.unconfirmed.has(roomId)))
      } else if (explanation.unexplainedCount <= missingRoomThreshold && (await hold.release(holdAtStart.since))) {
        await refresh()
        clearExplainedRooms(explanation.roomIds)
        recheckQueue.push(...explanation.roomIds)
      }
    },
    /** @param awaitsCallbacks True while a missing room is in its grace period. Its callback may show that no decision is needed. */
    isHeld: async (awaitsCallbacks: boolean): Promise<boolean> => {
      if (isSurveyComplete(awaitsCallbacks)) {
        survey = undefined
        // Now that more rooms have been checked, the share of missing rooms may be below the threshold, or the rooms may have reappeared.
        if (tracker.areTooMany()) {
          await hold.hold({ looked: tracker.countChecked(), roomIds: [...tracker.unconfirmed] })
        }
        await refresh()
      }
      return (performance.now() - refreshedAt > refreshIntervalMs[state] ? await refresh() : state) === 'held'
    },
    /** Removes and returns the next missing room that must be checked again, if there is one. */
    takeNextRecheck: (): string | undefined => recheckQueue.shift(),
    /** Puts a missing room back in the recheck queue after the vendor failed to respond. */
    requeue: (roomId: string): void => void recheckQueue.push(roomId),
    /** Returns true while any missing room still has to be confirmed as destroyed. */
    hasUnconfirmedRooms: (): boolean => recheckQueue.length > 0 || tracker.unconfirmed.size > 0,
    /**
     * Returns true while missing rooms are being collected for an administrator's review, or while an approved deletion is being applied.
     */
    isAdministratorWaiting: (): boolean => survey !== undefined || state === 'accepted',
    /** Returns true when a mass deletion has been approved and the recheck queue is empty. */
    isAcceptanceComplete: (): boolean => state === 'accepted' && recheckQueue.length === 0,
    /** Returns to normal scanning after an approved mass deletion, and resets the count of missing rooms. */
    resume: async (): Promise<void> => {
      await hold.resume()
      await refresh()
    },
    /** Notes that the vendor has the room, or that a callback has explained its absence. */
    recordPresent: (roomId: string): void => {
      forget(roomId)
      tracker.recordCheck(roomId, false)
      clearCredibleRooms()
    },
    /** Notes that the vendor did not find a room. */
    recordMissing: async (roomId: string): Promise<void> => {
      if ((await refresh()) !== 'running' || isCleared(roomId)) {
        return
      }
      forget(roomId)
      gapEvidence.forget(roomId)
      tracker.recordCheck(roomId, true)
      if (tracker.areTooMany()) {
        survey ??= { since: performance.now(), roundsLeft: roundsToSurvey }
      }
    },
    /** Returns true while more rooms must be checked to tell whether a missing room is part of a mass deletion. */
    isUndecided: (roomId: string): boolean => tracker.unconfirmed.has(roomId) || (credibleRoomIds.has(roomId) && !isCleared(roomId)),
    /**
     * Returns true if a missing room may be marked as destroyed: an administrator has approved that, a coverage gap explains the room, or no
     * mass deletion is suspected. The room is then forgotten.
     */
    takePermission: async (roomId: string): Promise<boolean> => {
      await refresh()
      const isPermitted = hasPermission(roomId)
      forget(roomId)
      return isPermitted
    },
    /** Like `takePermission`, but from the cached state, and without forgetting the room. */
    hasPermission,
    /** Returns true if a reconciliation check outside the drift scan may mark a missing room as destroyed. */
    mayRecordAsGone: async (): Promise<boolean> => (await refresh()) !== 'held' && tracker.unconfirmed.size <= missingRoomThreshold,
    /** Returns false while the vendor may be the wrong application, whose rooms do not belong in the ledger. */
    mayAdoptRooms: (): boolean => state !== 'held' && survey === undefined,
    /** Call this after the drift scan has finished checking every room once. */
    endRound: (): void => {
      tracker.endRound()
      if (survey) {
        survey.roundsLeft -= 1
      }
      clearCredibleRooms()
    },
  }
}
export type MassDeletionGuard = ReturnType<typeof createMassDeletionGuard>
