import { backoffDelay, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { selectNotableGaps, type GapSpan, type TimeSpan } from '#room'
import { readDrift } from './drift-check.js'
import { DriftFindings, type DriftFindingsDeps } from './drift-findings.js'
import type { SeatCheck } from './seat-check.js'

export interface DriftScanDeps extends DriftFindingsDeps, Pick<RoomIndex, 'activeRooms' | 'randomActiveRoom'> {
  /** The number of rooms to check per second. It can be fractional. 0 disables the scan. */
  readonly rate: number
  /** The shortest time from the start of one scan to the next, in milliseconds, unless the scan is in a hurry. Default: `pauses.round`. */
  readonly minRoundMs?: number | undefined
  /** Returns true while the operation reconciler is responsible for checking the room. */
  readonly isBeingReconciled: (roomId: string) => boolean
  readonly findGaps: (span: TimeSpan) => readonly GapSpan[]
  readonly seatCheck?: SeatCheck | undefined
  /** Called when the scan begins to wait, because the local clock is far ahead of the vendor's. */
  readonly onClockAhead: () => void
  readonly onError: (error: unknown) => void
  readonly pauses?: Partial<typeof defaultPauses>
}

/** All values are in milliseconds. */
const defaultPauses = {
  /** The first backoff delay while the vendor or the store is unavailable. It doubles up to `max`. */
  first: 1_000,
  max: 60_000,
  /** The minimum time from the start of one full scan to the start of the next. It matters only when there are few rooms. */
  round: 1_000,
  /** How often to check whether a paused scan can resume. */
  held: 1_000,
}
/**
 * The scan rate, in rooms per second, while an administrator is waiting for results. It is also the limit when the scan speeds up tenfold.
 * For example, a configured rate of 2 rises to 20, but a rate of 50 rises only to 100.
 */
const maxBoostedRate = 100
/** The maximum number of rooms checked concurrently. Concurrency lets the scan maintain its configured rate when the vendor is slow. */
const maxConcurrent = 16
/** At startup, an earlier process is assumed to have checked all rooms after an older gap. */
const recentGapMs = 3_600_000

/**
 * Continuously compares all active rooms with the vendor's state at a steady rate, and stores any changes that callbacks did not report.
 *
 * The scan uses the last room ID as its cursor, so adding or removing rooms never causes another room to be skipped. It starts at a random
 * room, so instances that start together check different rooms without coordinating. Nothing is written for an unchanged room, so checking
 * it twice costs only an API call.
 */
export const createDriftScan = (deps: DriftScanDeps) => {
  const pauses = { ...defaultPauses, ...deps.pauses }
  const { deletionGuard, gracePeriod, now, onCheck, onError } = deps
  const findings = new DriftFindings(deps)
  const inFlight = new Set<Promise<void>>()
  let page: readonly string[] = []
  let hasStarted = false
  let lastRoomId: string | undefined
  let nextCheckAt = 0
  /** The number of consecutive failed vendor requests. It is 0 while the vendor is responding. */
  let failures = 0
  let lastBackoffAt = 0
  let roundStartedAt: number | undefined
  let roundMs: number | undefined
  /** Set between two scans: the next one starts at this time, or sooner in a hurry. */
  let restUntil: number | undefined
  let hurriedRounds = 0
  let lastGapChangeAt = -Infinity
  let isClockAhead = false

  const msUntil = (at: number): number => Math.max(0, at - performance.now())

  const backOff = (checkStartedAt: number): void => {
    // Concurrent vendor requests tend to fail together, so count them as one failure.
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
  const waitForClock = (): void => {
    if (!isClockAhead) {
      deps.onClockAhead()
    }
    isClockAhead = true
    nextCheckAt = Math.max(nextCheckAt, performance.now() + pauses.held)
  }

  /** @param isRecheck True if the room was part of a hold that has ended. */
  const checkRoom = async (roomId: string, isRecheck: boolean): Promise<void> => {
    const startedAt = performance.now()
    const result = await readDrift(deps, roomId, ({ life }) => life?.status === 'active')
    if (result.outcome === 'skipped') {
      onCheck('skipped', roomId, [])
      // A room that is being imported can still show that the application is the right one.
      return deletionGuard.explainMissingRooms(roomId)
    }
    // A rejected request affects only this room and shows that the vendor is reachable, so do not back off.
    const isUnanswered = result.outcome === 'unanswered' && result.failure.outcome !== 'refused'
    if (isRecheck && (isUnanswered || result.outcome === 'clock-ahead')) {
      deletionGuard.requeue(roomId)
    }
    if (isUnanswered) {
      onCheck('unanswered', roomId, [])
      return backOff(startedAt)
    }
    if (result.outcome === 'clock-ahead') {
      onCheck('skipped', roomId, [])
      return waitForClock()
    }
    if (result.outcome === 'read') {
      const { read, drift, room } = result
      await findings.add(read, drift, isRecheck)
      if (read.exists) {
        await deletionGuard.explainMissingRooms(roomId)
        deletionGuard.recordPresent(roomId)
      }
      if (read.exists && drift && drift.kind !== 'new-life') {
        await deps.seatCheck?.checkInBackground(room, read, gracePeriod)
      }
    } else {
      onCheck('refused', roomId, [])
    }
    isClockAhead = false
    failures = 0
  }

  /** Returns the next room to check, or undefined when the current scan has covered all rooms. */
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

  const endRound = async (): Promise<void> => {
    // Wait for the pending room checks before ending the current scan.
    await Promise.all(inFlight)
    deletionGuard.endRound()
    hurriedRounds = Math.max(0, hurriedRounds - 1)
    if (roundStartedAt !== undefined) {
      roundMs = performance.now() - roundStartedAt
      nextCheckAt = Math.max(nextCheckAt, roundStartedAt + pauses.round)
      restUntil = deps.minRoundMs === undefined ? undefined : roundStartedAt + deps.minRoundMs
    }
    roundStartedAt = Math.max(nextCheckAt, performance.now())
  }

  /** Returns the number of rooms to check per second. The rate increases after a coverage gap, and while missing rooms are being confirmed. */
  const currentRate = (): number => {
    if (deletionGuard.isAdministratorWaiting()) {
      return Math.max(deps.rate, maxBoostedRate)
    }
    if (hurriedRounds > 0 || deletionGuard.hasUnconfirmedRooms()) {
      return Math.max(deps.rate, Math.min(10 * deps.rate, maxBoostedRate))
    }
    return deps.rate
  }

  /** When a gap appears or ends, speeds up the rest of this scan and all of the next, so that every active room is checked soon. */
  const hurryAfterGap = (): void => {
    const time = Date.parse(now())
    for (const { from, to } of selectNotableGaps(deps.findGaps({ from: time - recentGapMs, to: time }))) {
      const changedAt = to <= time ? to : from
      if (changedAt > lastGapChangeAt) {
        lastGapChangeAt = changedAt
        hurriedRounds = 2
      }
    }
  }

  /** During a hold, the scan records nothing. It only looks for a room that the vendor confirms, which may end the hold. */
  const stepDuringHold = async (startedAt: number): Promise<void> => {
    const roomId = nextRoom()
    nextCheckAt = startedAt + (roomId === undefined ? pauses.held : Math.min(pauses.held, 1000 / deps.rate))
    if (roomId !== undefined) {
      await deletionGuard.explainMissingRooms(roomId)
    }
  }

  const step = async (startedAt: number): Promise<void> => {
    if (deps.hasBacklog?.()) {
      nextCheckAt = startedAt + pauses.held
      return
    }
    if (await deletionGuard.isHeld(findings.awaitsDestroyCallbacks)) {
      return stepDuringHold(startedAt)
    }
    hurryAfterGap()
    if (deletionGuard.isAcceptanceComplete()) {
      await Promise.all(inFlight)
      // Check again that the recheck queue is empty, because a room goes back into the queue if the vendor does not respond.
      if (deletionGuard.isAcceptanceComplete()) {
        await deletionGuard.resume()
      }
      return
    }
    const recheckRoomId = deletionGuard.takeNextRecheck()
    if (recheckRoomId === undefined && restUntil !== undefined) {
      if (startedAt < restUntil && currentRate() === deps.rate) {
        nextCheckAt = Math.min(restUntil, startedAt + pauses.held)
        return
      }
      restUntil = undefined
      roundStartedAt = startedAt
    }
    const roomId = recheckRoomId ?? nextRoom()
    if (roomId === undefined) {
      return endRound()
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
    run: async () => {
      const startedAt = performance.now()
      await step(startedAt).catch((error: unknown) => fail(error, startedAt))
    },
    onError,
  })

  return {
    start: (): void => {
      if (deps.rate > 0) {
        scan.start()
      }
    },
    /** Stops the scan and waits for pending room checks to finish. */
    stop: async (): Promise<void> => {
      await scan.stop()
      await Promise.all(inFlight)
    },
    /** Returns how long the last full scan took, in milliseconds, or undefined if no scan has finished yet. */
    lastRoundMs: (): number | undefined => roundMs,
  }
}
