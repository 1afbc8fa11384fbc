import type { KeyedMutex } from '#async'
import { isRoomNotFound, type LiveEngine, type VendorFailure } from '#live-engine'
import { decideObservation, isBackfilled, type Observation, type RoomState } from '#room'
import { deriveId } from '../envelope.js'
import type { RoomLedger } from '../room-ledger.js'

export interface RoomCheckDeps {
  readonly live: LiveEngine
  readonly ledger: RoomLedger
  readonly now: () => string
  /** One vendor call per room at a time: looks queue up with the commands. */
  readonly roomMutex: KeyedMutex
}

/** The vendor gave no clear answer. */
type Unanswered = { readonly outcome: 'unanswered'; readonly failure: VendorFailure }

/** Asks the vendor how a room is. */
export const observeRoom = async (
  { live, ledger, now }: RoomCheckDeps,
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
  if (answer.outcome === 'refused' && isRoomNotFound(answer.vendor)) {
    return { ...base, exists: false }
  }
  return { outcome: 'unanswered', failure: answer }
}

/** Asks the vendor about a room and records what no callback reported. */
export const reconcileRoom = (parts: RoomCheckDeps, roomId: string) =>
  parts.roomMutex.runExclusive(roomId, async () => {
    const observation = await observeRoom(parts, roomId)
    return 'failure' in observation ? observation : record(parts, observation)
  })

export interface BackgroundCheckDeps extends RoomCheckDeps {
  /** True while callbacks are being imported: rooms with such facts are not looked at until then. */
  readonly isImporting: () => Promise<boolean>
  /** Asked where the ledger holds a room to be there and the vendor does not show it: whether it may be recorded as gone. */
  readonly mayRecordAsGone: () => Promise<boolean>
  readonly shouldCheck?: (state: RoomState) => boolean
  readonly decide?: typeof decideObservation
}

/**
 * The same for looks that the service makes by itself, whose rules are applied when it is the room's turn.
 * @returns `skipped`: it was not to be looked at any more; `missing`: the vendor does not show it, and that is not recorded yet
 */
export const reconcileInBackground = (parts: BackgroundCheckDeps, roomId: string) =>
  parts.roomMutex.runExclusive(roomId, async () => {
    const { ledger, isImporting, shouldCheck: isWanted = () => true, decide, mayRecordAsGone: mayBeGone } = parts
    const before = await ledger.loadCurrent(roomId)
    if (!isWanted(before) || (isBackfilled(before) && (await isImporting()))) {
      return { outcome: 'skipped' } as const
    }
    const observation = await observeRoom(parts, roomId)
    if ('failure' in observation) {
      return observation
    }
    if (!observation.exists && before.life?.status === 'active' && !(await mayBeGone())) {
      return { outcome: 'missing' } as const
    }
    return record(parts, observation, decide)
  })

/** @returns `adopted`: the ledger had no fact of the room before, and has one now; `found`: the facts that were added, in the order of recording */
const record = async ({ ledger }: RoomCheckDeps, observation: Observation, decide = decideObservation) => {
  const { result, state, appended } = await ledger.record(observation.roomId, (current) => ({
    events: decide(current, observation),
    result: { wasKnown: current.life !== undefined },
  }))
  // A check also records nothing if a callback overtook it, and then it confirms nothing.
  const wasOvertaken = state.heardAt >= observation.observedAt
  if (appended.length === 0 && observation.exists && state.life?.status === 'active' && !wasOvertaken) {
    ledger.unchangedChecks.remember(observation)
  }
  const found = state.facts.filter(({ id }) => appended.includes(id)).toSorted((a, b) => a.revision - b.revision)
  return { outcome: 'looked', exists: observation.exists, adopted: !result.wasKnown && state.life !== undefined, found, state } as const
}
