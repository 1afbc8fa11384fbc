import { backoffDelay, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { pauseFor } from '#store'
import { decideObservation, type DecidedEvent, type Observation, getOpenOperations, type RecordedFact, type RoomState } from '#room'
import { reconcileInBackground, type BackgroundCheckDeps } from '../reconciliation/reconcile-room.js'
import type { MassDeletionGuard } from './mass-deletion-guard.js'

/**
 * Decides like any other reconciliation check, but records nothing if the only differences are empty fields that no callback has ever
 * reported. No callback was missed in that case, and every healthy room would otherwise get such an event.
 */
const decideDrift = (state: RoomState, observation: Observation): readonly DecidedEvent[] => {
  const knownInfo = state.life?.info ?? {}
  const significantFields = Object.entries(observation.info ?? {}).filter(([field, value]) => field in knownInfo || !isEmpty(value))
  const filtered = { ...observation, ...(observation.info && { info: Object.fromEntries(significantFields) }) }
  return decideObservation(state, filtered).length === 0 ? [] : decideObservation(state, observation)
}

const isEmpty = (value: unknown): boolean => value === '' || value === 0 || (Array.isArray(value) && value.length === 0)

export interface DriftScanDeps extends Omit<BackgroundCheckDeps, 'mayRecordAsGone'>, Pick<RoomIndex, 'activeRooms' | 'randomActiveRoom'> {
  /** Checks per second, which can be fractional. 0 disables the scan. */
  readonly rate: number
  /** Returns true while the operation reconciler is responsible for checking the room. */
  readonly isBeingReconciled: (roomId: string) => boolean
  readonly deletionGuard: MassDeletionGuard
  /** A room is skipped for this many milliseconds after its last fact was recorded, because more callbacks may be in flight. */
  readonly quietMs: number
  /** Called with the result for each room, and the facts that the check recorded. */
  readonly onCheck: (result: DriftCheckResult, roomId: string, found: readonly RecordedFact[]) => void
  readonly onError: (error: unknown) => void
  readonly pauses?: Partial<typeof defaultPauses>
}

/** `missing`: the vendor did not find the room, but it is not recorded as gone yet. `skipped`: the room was not eligible for a check. */
export type DriftCheckResult = 'same' | 'different' | 'missing' | 'skipped' | 'refused' | 'unanswered'

/** All values are in milliseconds. */
const defaultPauses = {
  /** The first backoff delay while the vendor or the store is unavailable. It doubles up to `max`. */
  first: 1_000,
  max: 60_000,
  /** The minimum time between the starts of two rounds, which matters when there are few rooms. */
  round: 1_000,
  /** The interval for polling whether the scan is still on hold. */
  held: 1_000,
}
/** Checks per second while an administrator is waiting. While missing rooms are unconfirmed, the rate is multiplied by 10, up to this. */
const maxBoostedRate = 100
/** Checks run concurrently, up to this limit, so that a slow vendor does not hold the scan below its configured rate. */
const maxConcurrent = 16

/**
 * Checks all active rooms at a steady rate, round after round, and records the changes that callbacks missed.
 *
 * The scan's cursor is the last room ID, so rooms that are added or removed never cause another room to be skipped. It starts at a random
 * room, so that instances that start together check different rooms without coordinating. A check that finds no change writes nothing, so
 * redundant checks cost only API calls.
 */
export const createDriftScan = (deps: DriftScanDeps) => {
  const pauses = { ...defaultPauses, ...deps.pauses }
  const { deletionGuard, now, quietMs, onCheck, onError } = deps
  const inFlight = new Set<Promise<void>>()
  let page: readonly string[] = []
  let hasStarted = false
  let lastRoomId: string | undefined
  let nextCheckAt = 0
  /** Consecutive failed checks; 0 while the vendor responds. */
  let failures = 0
  let lastBackoffAt = 0
  let roundStartedAt: number | undefined
  let roundMs: number | undefined

  const msUntil = (at: number): number => Math.max(0, at - performance.now())

  const backOff = (checkStartedAt: number): void => {
    // Checks that were in flight together tend to fail together, so count them as one failure.
    if (checkStartedAt < lastBackoffAt) {
      return
    }
    failures += 1
    lastBackoffAt = performance.now()
    nextCheckAt = lastBackoffAt + backoffDelay(failures, { initialMs: pauses.first, maxMs: pauses.max })
  }
  const fail = (error: unknown, startedAt: number): void => {
    onError(error)
    backOff(startedAt)
  }

  // Rooms with open operations are left to the operation reconciler, and a destroyed room has no callbacks to miss.
  const shouldCheck = (state: RoomState): boolean => {
    const quietSince = new Date(Date.parse(now()) - quietMs).toISOString()
    return state.heardAt <= quietSince && state.life?.status === 'active' && getOpenOperations(state).length === 0
  }

  /** @param isRecheck is true if an earlier check found the room missing */
  const checkRoom = async (roomId: string, isRecheck: boolean): Promise<void> => {
    const startedAt = performance.now()
    const mayRecordAsGone = () => deletionGuard.recordMissing(roomId, isRecheck)
    const result = await reconcileInBackground({ ...deps, shouldCheck, decide: decideDrift, mayRecordAsGone }, roomId)
    if (result.outcome === 'checked') {
      if (result.exists) {
        deletionGuard.recordPresent(roomId)
      }
      onCheck(result.found.length > 0 ? 'different' : 'same', roomId, result.found)
    } else {
      // A rejection concerns only this room and shows that the vendor is reachable, so it causes no backoff.
      const outcome = result.outcome === 'unanswered' && result.failure.outcome === 'refused' ? 'refused' : result.outcome
      onCheck(outcome, roomId, [])
      if (outcome === 'skipped') {
        return
      }
      if (outcome === 'unanswered') {
        if (isRecheck) {
          deletionGuard.requeue(roomId)
        }
        return backOff(startedAt)
      }
    }
    failures = 0
  }

  /** Returns the next room to check, or undefined at the end of a round. */
  const nextRoom = (): string | undefined => {
    if (!hasStarted) {
      lastRoomId = deps.randomActiveRoom()
    }
    hasStarted = true
    if (page.length === 0) {
      page = deps.activeRooms({ limit: 100, after: lastRoomId })
    }
    ;[lastRoomId, ...page] = page
    return lastRoomId
  }

  const endRound = async (signal: AbortSignal): Promise<void> => {
    // A round ends only when its last checks have finished.
    await Promise.all(inFlight)
    deletionGuard.endRound()
    if (roundStartedAt !== undefined) {
      roundMs = performance.now() - roundStartedAt
      await pauseFor(msUntil(roundStartedAt + pauses.round), signal)
    }
    roundStartedAt = performance.now()
  }

  /** Returns the number of checks per second. The rate is raised while missing rooms need a decision. */
  const currentRate = (): number => {
    if (deletionGuard.isAdministratorWaiting()) {
      return Math.max(deps.rate, maxBoostedRate)
    }
    if (deletionGuard.hasUnconfirmedRooms()) {
      return Math.max(deps.rate, Math.min(10 * deps.rate, maxBoostedRate))
    }
    return deps.rate
  }

  const step = async (startedAt: number, signal: AbortSignal): Promise<void> => {
    if (await deletionGuard.isHeld()) {
      nextCheckAt = startedAt + pauses.held
      return
    }
    if (deletionGuard.isAcceptanceComplete()) {
      await Promise.all(inFlight)
      // Test again, because a check that got no response has put its room back in the queue.
      if (deletionGuard.isAcceptanceComplete()) {
        await deletionGuard.resume()
      }
      return
    }
    const recheckRoomId = deletionGuard.takeNextRecheck()
    const roomId = recheckRoomId ?? nextRoom()
    if (roomId === undefined) {
      return endRound(signal)
    }
    nextCheckAt = Math.max(nextCheckAt, performance.now()) + 1000 / currentRate()
    if (deps.isBeingReconciled(roomId)) {
      return onCheck('skipped', roomId, [])
    }
    const check: Promise<void> = checkRoom(roomId, recheckRoomId !== undefined)
      .catch((error: unknown) => fail(error, startedAt))
      .finally(() => inFlight.delete(check))
    inFlight.add(check)
    // After a failure, probe the vendor with one check at a time.
    if (failures > 0) {
      await check
    } else if (inFlight.size >= maxConcurrent) {
      await Promise.race(inFlight)
    }
  }

  const scan = new PeriodicTask({
    intervalMs: () => msUntil(nextCheckAt),
    run: async (signal) => {
      const startedAt = performance.now()
      await step(startedAt, signal).catch((error: unknown) => fail(error, startedAt))
    },
    onError,
  })

  return {
    start: (): void => {
      if (deps.rate > 0) {
        scan.start()
      }
    },
    /** Stops the scan and waits for the checks in flight. */
    stop: async (): Promise<void> => {
      await scan.stop()
      await Promise.all(inFlight)
    },
    /** Returns the duration of the last complete round in milliseconds, or undefined if none has completed. */
    lastRoundMs: (): number | undefined => roundMs,
  }
}
