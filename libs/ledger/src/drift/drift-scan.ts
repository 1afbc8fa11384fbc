import { backoffDelay, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { pauseFor } from '#store'
import { decideObservation, type DecidedEvent, type Observation, getOpenOperations, type RecordedFact, type RoomState } from '#room'
import { reconcileInBackground, type BackgroundCheckDeps } from '../reconciliation/reconcile-room.js'
import type { MassDeletionGuard } from './mass-deletion-guard.js'

/**
 * A look of the walk records the same as any other look, unless all that it shows are fields that no
 * callback ever reported and that are empty. No callback was missed there, and each healthy room would get an entry for it.
 */
const decideDrift = (state: RoomState, observation: Observation): readonly DecidedEvent[] => {
  const known = state.life?.info ?? {}
  const reported = Object.entries(observation.info ?? {}).filter(([field, value]) => field in known || !isEmpty(value))
  const shown = { ...observation, ...(observation.info && { info: Object.fromEntries(reported) }) }
  return decideObservation(state, shown).length === 0 ? [] : decideObservation(state, observation)
}

const isEmpty = (value: unknown): boolean => value === '' || value === 0 || (Array.isArray(value) && value.length === 0)

export interface DriftScanDeps extends Omit<BackgroundCheckDeps, 'mayRecordAsGone'>, Pick<RoomIndex, 'activeRooms' | 'randomActiveRoom'> {
  /** Looks a second, fractions too; 0 = none at all. */
  readonly rate: number
  /** True while the settlement asks the vendor about the room. */
  readonly isBeingReconciled: (roomId: string) => boolean
  readonly deletionGuard: MassDeletionGuard
  /** Milliseconds: of a room that a fact was recorded of not longer ago, a callback may still be on its way. */
  readonly quietMs: number
  /** Called with the result of a room's turn, and the facts that it added. */
  readonly onCheck: (result: DriftCheckResult, roomId: string, found: readonly RecordedFact[]) => void
  readonly onError: (error: unknown) => void
  readonly pauses?: Partial<typeof defaultPauses>
}

/** `missing`: not recorded yet. `skipped`: it was not to be looked at. */
export type DriftCheckResult = 'same' | 'different' | 'missing' | 'skipped' | 'refused' | 'unanswered'

/** Milliseconds. */
const defaultPauses = {
  /** While the vendor (or the store) is unavailable: so long at first, then twice as long each time. */
  first: 1_000,
  max: 60_000,
  /** A round over few rooms is not begun again sooner. */
  round: 1_000,
  /** Between two questions whether the walk is held still. */
  held: 1_000,
}
/** Looks a second while an administrator waits. While missing rooms are in doubt: ten times the usual rate, up to this. */
const maxInDoubt = 100
/** A vendor that answers slowly must not make the walk slower than was asked for, up to this many looks at a time. */
const maxConcurrent = 16

/**
 * Walks all rooms that the ledger holds to be there, round after round at a steady pace, and records what callbacks missed.
 *
 * The place in the walk is the id of the last room, so that neither pages nor rooms that come and go make it skip another. It
 * begins at a room by chance: instances that start together, which know nothing of each other, look at different rooms. A
 * look that shows nothing new writes nothing, so more of them do no harm but the calls.
 */
export const createDriftScan = (parts: DriftScanDeps) => {
  const pauses = { ...defaultPauses, ...parts.pauses }
  const { deletionGuard: doubts, now, quietMs, onCheck: onLook, onError } = parts
  const underWay = new Set<Promise<void>>()
  let page: readonly string[] = []
  let begun = false
  let last: string | undefined
  let nextAt = 0
  /** Consecutive failed checks; 0 while the vendor responds. */
  let failures = 0
  let waitedSince = 0
  let roundBegan: number | undefined
  let roundMs: number | undefined

  const msUntil = (at: number): number => Math.max(0, at - performance.now())

  const backOff = (lookBegan: number): void => {
    // Looks that were under way together fail together, and count as one.
    if (lookBegan < waitedSince) {
      return
    }
    failures += 1
    waitedSince = performance.now()
    nextAt = waitedSince + backoffDelay(failures, { initialMs: pauses.first, maxMs: pauses.max })
  }
  const fail = (error: unknown, began: number): void => {
    onError(error)
    backOff(began)
  }

  // The settlement looks at rooms with open operations, and of a room that has ended there is nothing to be missed.
  const isWanted = (state: RoomState): boolean => {
    const quietSince = new Date(Date.parse(now()) - quietMs).toISOString()
    return state.heardAt <= quietSince && state.life?.status === 'active' && getOpenOperations(state).length === 0
  }

  /** @param isSecond the room was missing before */
  const look = async (roomId: string, isSecond: boolean): Promise<void> => {
    const began = performance.now()
    const mayBeGone = () => doubts.sawMissing(roomId, isSecond)
    const result = await reconcileInBackground({ ...parts, shouldCheck: isWanted, decide: decideDrift, mayRecordAsGone: mayBeGone }, roomId)
    if (result.outcome === 'looked') {
      if (result.exists) {
        doubts.sawThere(roomId)
      }
      onLook(result.found.length > 0 ? 'different' : 'same', roomId, result.found)
    } else {
      // A refusal concerns this room alone: the vendor is there.
      const outcome = result.outcome === 'unanswered' && result.failure.outcome === 'refused' ? 'refused' : result.outcome
      onLook(outcome, roomId, [])
      if (outcome === 'skipped') {
        return
      }
      if (outcome === 'unanswered') {
        if (isSecond) {
          doubts.lookAgain(roomId)
        }
        return backOff(began)
      }
    }
    failures = 0
  }

  /** @returns undefined at the end of a round. */
  const nextRoom = (): string | undefined => {
    if (!begun) {
      last = parts.randomActiveRoom()
    }
    begun = true
    if (page.length === 0) {
      page = parts.activeRooms({ limit: 100, after: last })
    }
    ;[last, ...page] = page
    return last
  }

  const endRound = async (signal: AbortSignal): Promise<void> => {
    // A round is over when its last answers are in.
    await Promise.all(underWay)
    doubts.endRound()
    if (roundBegan !== undefined) {
      roundMs = performance.now() - roundBegan
      await pauseFor(msUntil(roundBegan + pauses.round), signal)
    }
    roundBegan = performance.now()
  }

  const step = async (began: number, signal: AbortSignal): Promise<void> => {
    if (await doubts.isHeld()) {
      nextAt = began + pauses.held
      return
    }
    if (doubts.isAnswered()) {
      await Promise.all(underWay)
      // A room without an answer is looked at again.
      if (doubts.isAnswered()) {
        await doubts.resume()
      }
      return
    }
    const again = doubts.next()
    const roomId = again ?? nextRoom()
    if (roomId === undefined) {
      return endRound(signal)
    }
    const inDoubt = doubts.isAwaited() ? maxInDoubt : doubts.isOpen() ? Math.min(10 * parts.rate, maxInDoubt) : 0
    nextAt = Math.max(nextAt, performance.now()) + 1000 / Math.max(parts.rate, inDoubt)
    if (parts.isBeingReconciled(roomId)) {
      return onLook('skipped', roomId, [])
    }
    const looking: Promise<void> = look(roomId, again !== undefined)
      .catch((error: unknown) => fail(error, began))
      .finally(() => underWay.delete(looking))
    underWay.add(looking)
    // After a pause one look tries whether the vendor is back, not many.
    if (failures > 0) {
      await looking
    } else if (underWay.size >= maxConcurrent) {
      await Promise.race(underWay)
    }
  }

  const scan = new PeriodicTask({
    intervalMs: () => msUntil(nextAt),
    run: async (signal) => {
      const began = performance.now()
      await step(began, signal).catch((error: unknown) => fail(error, began))
    },
    onError,
  })

  return {
    start: (): void => {
      if (parts.rate > 0) {
        scan.start()
      }
    },
    /** Waits for the looks under way. */
    stop: async (): Promise<void> => {
      await scan.stop()
      await Promise.all(underWay)
    },
    /** How long the last full round took, in milliseconds; undefined while there was none. */
    lastRoundMs: (): number | undefined => roundMs,
  }
}
