import { maxRoomsPerHold, type DriftHold, type DriftState, type DriftFindings } from './drift-hold.js'
import { createMissingRoomTracker, missingRoomThreshold } from './missing-rooms.js'

/** Milliseconds after which the walk asks the store again whether it is held; before a room is recorded as gone it always does. */
const readEveryMs = { running: 10_000, accepted: 1_000, held: 1_000 }
/** The administrator is asked about all missing rooms together. To find them takes no longer than this, in milliseconds. */
const maxSurveyMs = 60_000
/** The round in which too many are missing has passed by some rooms already. */
const roundsToSurvey = 2

/**
 * Decides whether a room that the vendor does not show is recorded as gone, when the service looks by itself.
 * @param onHeld this instance has learned that nothing more is recorded of missing rooms
 */
export const createMassDeletionGuard = (hold: DriftHold, onHeld: (findings: DriftFindings) => void) => {
  let rooms = createMissingRoomTracker()
  /** To be looked at before others; the result of that look is recorded. */
  let ahead: string[] = []
  /** Too many rooms are missing: none is recorded as gone, and the others are looked at before the question is asked. */
  let survey: { readonly since: number; roundsLeft: number } | undefined
  let state: DriftState['state'] = 'running'
  /** Rooms that an administrator has confirmed as gone. */
  let accepted: ReadonlySet<string> = new Set()
  let known = ''
  let readAt = -Infinity

  const read = async (): Promise<DriftState['state']> => {
    const { hold: held, decision, ...current } = await hold.read()
    const latest = [held?.since, decision?.at, current.state].join()
    readAt = performance.now()
    state = current.state
    if (latest !== known) {
      known = latest
      rooms = createMissingRoomTracker()
      survey = undefined
      accepted = new Set(state === 'accepted' ? held?.roomIds : [])
      ahead = [...accepted]
      if (state === 'held' && held) {
        onHeld(held)
      }
    }
    return state
  }
  const isSurveyed = (): boolean =>
    survey !== undefined &&
    (survey.roundsLeft === 0 || performance.now() - survey.since > maxSurveyMs || rooms.doubted.size >= maxRoomsPerHold)
  const takeCredible = (): void => {
    if (!survey) {
      ahead.push(...rooms.takeCredible())
    }
  }

  return {
    isHeld: async (): Promise<boolean> => {
      if (isSurveyed()) {
        survey = undefined
        // They may be few among all, or there again.
        if (rooms.areTooMany()) {
          await hold.hold({ looked: rooms.looked(), roomIds: [...rooms.doubted] })
        }
        await read()
      }
      return (performance.now() - readAt > readEveryMs[state] ? await read() : state) === 'held'
    },
    /** The next room to be looked at a second time, if there is any. */
    next: (): string | undefined => ahead.shift(),
    /** A second look had no answer. */
    lookAgain: (roomId: string): void => void ahead.push(roomId),
    /** True while it takes some more looks to decide on the missing rooms. */
    isOpen: (): boolean => ahead.length > 0 || rooms.doubted.size > 0,
    /** True while an administrator waits: for the question, or for the result of the answer. */
    isAwaited: (): boolean => survey !== undefined || state === 'accepted',
    /** True when each accepted room has had its look. */
    isAnswered: (): boolean => state === 'accepted' && ahead.length === 0,
    /** Ends an administrator's acceptance: the count of missing rooms begins again. */
    resume: async (): Promise<void> => {
      await hold.resume()
      await read()
    },
    sawThere: (roomId: string): void => {
      rooms.count(roomId, false)
      takeCredible()
    },
    /** @returns true if it may be recorded as gone: it was accepted, or is found missing a second time while few are */
    sawMissing: async (roomId: string, isSecondLook: boolean): Promise<boolean> => {
      if ((await read()) !== 'running') {
        return accepted.has(roomId)
      }
      if (isSecondLook && !survey) {
        return true
      }
      rooms.count(roomId, true)
      if (rooms.areTooMany()) {
        survey ??= { since: performance.now(), roundsLeft: roundsToSurvey }
      }
      return false
    },
    /** The same for looks that are no part of the walk. */
    mayBeGone: async (): Promise<boolean> => (await read()) !== 'held' && rooms.doubted.size <= missingRoomThreshold,
    /** All rooms had their turn, and all answers are in. */
    endRound: (): void => {
      rooms.endRound()
      if (survey) {
        survey.roundsLeft -= 1
      }
      takeCredible()
    },
  }
}
export type MassDeletionGuard = ReturnType<typeof createMassDeletionGuard>
