import { maxRoomsPerHold, type DriftHold, type DriftState, type DriftFindings } from './drift-hold.js'
import { createMissingRoomTracker, missingRoomThreshold } from './missing-rooms.js'

/** How long the hold state is cached, by state. It is always read again before a room is recorded as gone. */
const refreshIntervalMs = { running: 10_000, accepted: 1_000, held: 1_000 }
/** The time limit for a survey, which collects all missing rooms so that the administrator can decide on them together. */
const maxSurveyMs = 60_000
/** A survey takes two rounds, because the round in which it starts has already passed some rooms. */
const roundsToSurvey = 2

/**
 * Decides whether a background check may record a missing room as gone. If too many rooms are missing, the service may be talking to the
 * wrong application, so the guard puts the drift scan on hold until an administrator decides.
 * @param onHeld is called when this instance learns of a new hold
 */
export const createMassDeletionGuard = (hold: DriftHold, onHeld: (findings: DriftFindings) => void) => {
  let tracker = createMissingRoomTracker()
  /** Missing rooms to check again before any others. The result of that second check is recorded. */
  let recheckQueue: string[] = []
  /** Set while too many rooms are missing. No room is recorded as gone, and the remaining rooms are checked before the hold begins. */
  let survey: { readonly since: number; roundsLeft: number } | undefined
  let state: DriftState['state'] = 'running'
  /** Rooms that an administrator has confirmed as gone. */
  let acceptedRoomIds: ReadonlySet<string> = new Set()
  let lastVersion = ''
  let refreshedAt = -Infinity

  const refresh = async (): Promise<DriftState['state']> => {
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
      if (state === 'held' && latestHold) {
        onHeld(latestHold)
      }
    }
    return state
  }
  const isSurveyComplete = (): boolean =>
    survey !== undefined &&
    (survey.roundsLeft === 0 || performance.now() - survey.since > maxSurveyMs || tracker.unconfirmed.size >= maxRoomsPerHold)
  const queueCredibleRooms = (): void => {
    if (!survey) {
      recheckQueue.push(...tracker.takeCredible())
    }
  }

  return {
    isHeld: async (): Promise<boolean> => {
      if (isSurveyComplete()) {
        survey = undefined
        // The survey may have shown that the missing rooms are a small share after all, or that they are back.
        if (tracker.areTooMany()) {
          await hold.hold({ looked: tracker.countChecked(), roomIds: [...tracker.unconfirmed] })
        }
        await refresh()
      }
      return (performance.now() - refreshedAt > refreshIntervalMs[state] ? await refresh() : state) === 'held'
    },
    /** Removes and returns the next room that needs a second check, if there is one. */
    takeNextRecheck: (): string | undefined => recheckQueue.shift(),
    /** Queues a room again after its second check got no response. */
    requeue: (roomId: string): void => void recheckQueue.push(roomId),
    /** Returns true while more checks are needed to decide on the missing rooms. */
    hasUnconfirmedRooms: (): boolean => recheckQueue.length > 0 || tracker.unconfirmed.size > 0,
    /** Returns true during a survey, and while an administrator's acceptance is being applied. */
    isAdministratorWaiting: (): boolean => survey !== undefined || state === 'accepted',
    /** Returns true when no accepted room is waiting for its check anymore. */
    isAcceptanceComplete: (): boolean => state === 'accepted' && recheckQueue.length === 0,
    /** Ends the administrator's acceptance and resets the count of missing rooms. */
    resume: async (): Promise<void> => {
      await hold.resume()
      await refresh()
    },
    recordPresent: (roomId: string): void => {
      tracker.recordCheck(roomId, false)
      queueCredibleRooms()
    },
    /**
     * Returns true if the room may be recorded as gone: an administrator accepted that, or it is missing a second time outside a survey.
     */
    recordMissing: async (roomId: string, isRecheck: boolean): Promise<boolean> => {
      if ((await refresh()) !== 'running') {
        return acceptedRoomIds.has(roomId)
      }
      if (isRecheck && !survey) {
        return true
      }
      tracker.recordCheck(roomId, true)
      if (tracker.areTooMany()) {
        survey ??= { since: performance.now(), roundsLeft: roundsToSurvey }
      }
      return false
    },
    /** Returns true if a check outside the drift scan may record a missing room as gone. */
    mayRecordAsGone: async (): Promise<boolean> => (await refresh()) !== 'held' && tracker.unconfirmed.size <= missingRoomThreshold,
    /** Call this when every room has been visited and all checks have finished. */
    endRound: (): void => {
      tracker.endRound()
      if (survey) {
        survey.roundsLeft -= 1
      }
      queueCredibleRooms()
    },
  }
}
export type MassDeletionGuard = ReturnType<typeof createMassDeletionGuard>
