import type { KeyedMutex } from '#async'
import { deniesRoom, type LiveEngine, type VendorFailure } from '#live-engine'
import { decideObservation, isBackfilled, type Observation, type RoomState } from '#room'
import { deriveId } from '../envelope.js'
import type { RoomLedger } from '../room-ledger.js'

export interface ReconcileParts {
  readonly live: LiveEngine
  readonly ledger: RoomLedger
  readonly now: () => string
  /** One vendor call per room at a time: looks queue up with the commands. */
  readonly roomMutex: KeyedMutex
}

/** The vendor gave no clear answer. */
type Unanswered = { readonly outcome: 'unanswered'; readonly failure: VendorFailure }

/** Asks the vendor how a room is. */
export const observe = async (
  { live, ledger, now }: ReconcileParts,
  roomId: string,
  operationId?: string,
): Promise<Observation | Unanswered> => {
  const observedAt = now()
  const answer = await live.getRoomInfo({ roomId })
  const eventId = (name: string): string => deriveId('observation', roomId, observedAt, operationId ?? '', name)
  const previousCheck = ledger.unchangedChecks.get(roomId)
  const base = { roomId, observedAt, eventId, previousCheck, ...(operationId !== undefined && { operationId }) }
  if (answer.outcome === 'ok') {
    const { owner, info } = answer.room
    return { ...base, exists: true, ...(owner !== undefined && { owner }), info }
  }
  if (answer.outcome === 'refused' && deniesRoom(answer.vendor)) return { ...base, exists: false }
  return { outcome: 'unanswered', failure: answer }
}

/** Asks the vendor about a room and records what no callback reported. */
export const reconcile = (parts: ReconcileParts, roomId: string) =>
  parts.roomMutex.runExclusive(roomId, async () => {
    const observation = await observe(parts, roomId)
    return 'failure' in observation ? observation : record(parts, observation)
  })

export interface UnaskedParts extends ReconcileParts {
  /** True while callbacks are being imported: rooms with such facts are not looked at until then. */
  readonly isImporting: () => Promise<boolean>
  /** Asked where the ledger holds a room to be there and the vendor does not show it: whether it may be recorded as gone. */
  readonly mayBeGone: () => Promise<boolean>
  readonly isWanted?: (state: RoomState) => boolean
  readonly decide?: typeof decideObservation
}

/**
 * The same for looks that the service makes by itself, whose rules are applied when it is the room's turn.
 * @returns `skipped`: it was not to be looked at any more; `missing`: the vendor does not show it, and that is not recorded yet
 */
export const reconcileUnasked = (parts: UnaskedParts, roomId: string) =>
  parts.roomMutex.runExclusive(roomId, async () => {
    const { ledger, isImporting, isWanted = () => true, decide, mayBeGone } = parts
    const before = await ledger.loadNewest(roomId)
    if (!isWanted(before) || (isBackfilled(before) && (await isImporting()))) return { outcome: 'skipped' } as const
    const observation = await observe(parts, roomId)
    if ('failure' in observation) return observation
    if (!observation.exists && before.life?.status === 'active' && !(await mayBeGone())) return { outcome: 'missing' } as const
    return record(parts, observation, decide)
  })

/** @returns `adopted`: the ledger had no fact of the room before, and has one now; `found`: the facts that were added, in the order of recording */
const record = async ({ ledger }: ReconcileParts, observation: Observation, decide = decideObservation) => {
  const { result, state, appended } = await ledger.record(observation.roomId, (current) => ({
    events: decide(current, observation),
    result: { wasKnown: current.life !== undefined },
  }))
  // A check also records nothing if a callback overtook it, and then it confirms nothing.
  const wasOvertaken = state.heardAt >= observation.observedAt
  if (appended.length === 0 && observation.exists && state.life?.status === 'active' && !wasOvertaken) {
    ledger.unchangedChecks.remember(observation)
  }
  const found = state.sorted.filter(({ id }) => appended.includes(id)).toSorted((a, b) => a.revision - b.revision)
  return { outcome: 'looked', exists: observation.exists, adopted: !result.wasKnown && state.life !== undefined, found, state } as const
}
