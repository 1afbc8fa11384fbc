import type { Directory } from '#index'
import { nextPause, pauseFor } from '#store'
import { decideObservation, type NewEvent, type Observation, openOperations, type RecordedFact, type RoomState } from '#room'
import { type ReconcileParts, reconcileUnasked, type Unasked } from '../settlement/settle.js'
import type { Doubts } from './doubts.js'

/**
 * A look of the walk records the same as any other look, unless all that it shows are fields that no
 * callback ever reported and that are empty. No callback was missed there, and each healthy room would get an entry for it.
 */
export const decideDrift = (state: RoomState, observation: Observation): readonly NewEvent[] => {
  const known = state.life?.info ?? {}
  const reported = Object.entries(observation.info ?? {}).filter(([field, value]) => field in known || !isEmpty(value))
  const shown = { ...observation, ...(observation.info && { info: Object.fromEntries(reported) }) }
  return decideObservation(state, shown).length === 0 ? [] : decideObservation(state, observation)
}

const isEmpty = (value: unknown): boolean => value === '' || value === 0 || (Array.isArray(value) && value.length === 0)

export interface DriftParts extends ReconcileParts, Pick<Unasked, 'isImporting'>, Pick<Directory, 'activeRooms' | 'anyActiveRoom'> {
  /** Looks a second, fractions too; 0 = none at all. */
  readonly rate: number
  /** True while the settlement asks the vendor about the room. */
  readonly isTaken: (roomId: string) => boolean
  readonly doubts: Doubts
  /** Milliseconds: of a room that a fact was recorded of not longer ago, a callback may still be on its way. */
  readonly quietMs: number
  /** Called with the result of a room's turn, and the facts that it added. */
  readonly onLook: (result: LookResult, roomId: string, found: readonly RecordedFact[]) => void
  readonly onError: (error: unknown) => void
  readonly pauses?: Partial<typeof defaultPauses>
}

/** `missing`: not recorded yet. `skipped`: it was not to be looked at. */
export type LookResult = 'same' | 'different' | 'missing' | 'skipped' | 'refused' | 'unanswered'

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
/** Node's timers take a longer time for none at all. */
const maxTimer = 2 ** 31 - 1

/**
 * Walks all rooms that the ledger holds to be there, round after round at a steady pace, and records what callbacks missed.
 *
 * The place in the walk is the id of the last room, so that neither pages nor rooms that come and go make it skip another. It
 * begins at a room by chance: instances that start together, which know nothing of each other, look at different rooms. A
 * look that shows nothing new writes nothing, so more of them do no harm but the calls.
 */
export const createDrift = (parts: DriftParts) => {
  const pauses = { ...defaultPauses, ...parts.pauses }
  const { doubts } = parts
  const rules = rulesOf(parts)
  const stopping = new AbortController()
  const underWay = new Set<Promise<void>>()
  let walking: Promise<void> | undefined
  let page: readonly string[] = []
  let begun = false
  let last: string | undefined
  let nextAt = 0
  /** Of the latest pause; 0 while looks are answered. */
  let waitMs = 0
  let waitedSince = 0
  let roundBegan: number | undefined
  let roundMs: number | undefined

  const until = (at: number): Promise<unknown> => pauseFor(Math.min(maxTimer, Math.max(0, at - performance.now())), stopping.signal)

  const backOff = (lookBegan: number): void => {
    // Looks that were under way together fail together, and count as one.
    if (lookBegan < waitedSince) return
    waitMs = nextPause(waitMs, pauses.first, pauses.max)
    waitedSince = performance.now()
    nextAt = waitedSince + waitMs
  }

  const look = async ({ roomId, isSecond }: Turn): Promise<void> => {
    const began = performance.now()
    const result = await reconcileUnasked(parts, roomId, { ...rules, mayBeGone: () => doubts.sawMissing(roomId, isSecond) })
    const report = (outcome: LookResult, found: readonly RecordedFact[] = []): void => parts.onLook(outcome, roomId, found)
    if (result.outcome === 'unwanted') return report('skipped')
    if (result.outcome === 'unanswered') {
      report(result.failure.outcome === 'refused' ? 'refused' : 'unanswered')
      // A refusal concerns this room alone: the vendor is there.
      if (result.failure.outcome !== 'refused') {
        if (isSecond) doubts.lookAgain(roomId)
        return backOff(began)
      }
    } else if (result.outcome === 'doubted') report('missing')
    else {
      if (result.exists) doubts.sawThere(roomId)
      report(result.found.length > 0 ? 'different' : 'same', result.found)
    }
    waitMs = 0
  }

  /** @returns undefined at the end of a round. */
  const nextTurn = (): Turn | undefined => {
    const again = doubts.next()
    if (again !== undefined) return { roomId: again, isSecond: true }
    if (!begun) last = parts.anyActiveRoom()
    begun = true
    if (page.length === 0) page = parts.activeRooms({ limit: 100, after: last })
    ;[last, ...page] = page
    return last === undefined ? undefined : { roomId: last, isSecond: false }
  }

  const endRound = async (): Promise<void> => {
    const began = roundBegan
    // A round is over when its last answers are in.
    await Promise.all(underWay)
    doubts.endRound()
    if (began !== undefined) {
      roundMs = performance.now() - began
      await until(began + pauses.round)
    }
    roundBegan = performance.now()
  }

  const step = async (): Promise<void> => {
    const began = performance.now()
    try {
      if (await doubts.isHeld()) {
        nextAt = began + pauses.held
        return
      }
      if (doubts.isAnswered) {
        await Promise.all(underWay)
        // A room without an answer is looked at again.
        if (doubts.isAnswered) await doubts.resume()
        return
      }
      const turn = nextTurn()
      if (!turn) return await endRound()
      const inDoubt = doubts.isAwaited ? maxInDoubt : doubts.isOpen ? Math.min(10 * parts.rate, maxInDoubt) : 0
      const rate = Math.max(parts.rate, inDoubt)
      nextAt = Math.max(nextAt, performance.now()) + 1000 / rate
      if (parts.isTaken(turn.roomId)) return parts.onLook('skipped', turn.roomId, [])
      const looking: Promise<void> = look(turn)
        .catch((error: unknown) => {
          parts.onError(error)
          backOff(began)
        })
        .finally(() => underWay.delete(looking))
      underWay.add(looking)
      // After a pause one look tries whether the vendor is back, not many.
      if (waitMs > 0) await looking
      else if (underWay.size >= maxConcurrent) await Promise.race(underWay)
    } catch (error) {
      parts.onError(error)
      backOff(began)
    }
  }

  const walk = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      await until(nextAt)
      if (!stopping.signal.aborted) await step()
    }
  }

  return {
    start: (): void => {
      if (parts.rate > 0) walking = walk().catch(parts.onError)
    },
    /** Waits for the looks under way. */
    stop: async (): Promise<void> => {
      stopping.abort()
      await walking
      await Promise.all(underWay)
    },
    /** How long the last full round took, in milliseconds; undefined while there was none. */
    lastRoundMs: (): number | undefined => roundMs,
  }
}

interface Turn {
  readonly roomId: string
  /** It was missing before. */
  readonly isSecond: boolean
}

const rulesOf = ({ now, quietMs, isImporting }: Pick<DriftParts, 'now' | 'quietMs' | 'isImporting'>): Omit<Unasked, 'mayBeGone'> => ({
  isImporting,
  // The settlement looks at rooms with open operations, and of a room that has ended there is nothing to be missed.
  isWanted: (state) => {
    const quietSince = new Date(Date.parse(now()) - quietMs).toISOString()
    return state.heardAt <= quietSince && state.life?.status === 'active' && openOperations(state).length === 0
  },
  decide: decideDrift,
})
