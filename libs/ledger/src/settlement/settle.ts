import type { Turns } from '#store'
import type { LiveEngine, VendorFailure } from '#live-engine'
import { decideObservation, isBackfilled, isOpen, type Observation, type Operation, type RoomState } from '#room'
import type { RoomLedger } from '../room-ledger.js'
import { decideSettlement } from './decide-settlement.js'
import { observe } from './observe.js'

export interface SettleParts {
  readonly live: LiveEngine
  readonly ledger: RoomLedger
  readonly now: () => string
  /** One vendor call per room at a time: looks queue up with the commands. */
  readonly inTurn: Turns['inTurn']
  /** How long after a call without a clear answer the vendor may still carry it out, in milliseconds. */
  readonly graceMs: number
  /** Decides if a room that the vendor does not show may be recorded as gone when the service looks by itself. Default: yes. */
  readonly mayBeGone?: () => Promise<boolean>
}

/** The result of one look for an operation. `contradicted`: see `SettlementDecision`; `open`: it must be looked at again. */
type Settled = 'ended' | 'contradicted' | 'open'

/**
 * Ends an operation that no callback has ended, by looking at the vendor's room: confirmed where it is as asked, or says
 * nothing of it though the vendor had said OK; rejected where it is not, and two looks show that if the vendor had said OK.
 * @param contradictedBefore a look at least five seconds ago came to `contradicted`.
 */
export const settle = (parts: SettleParts, { roomId, operationId, kind }: Operation, contradictedBefore: boolean): Promise<Settled> =>
  parts.inTurn(roomId, async () => {
    const { live, ledger, now, graceMs, mayBeGone = async () => true } = parts
    const openIn = ({ operations }: RoomState): Operation | undefined =>
      operations.find((operation) => operation.operationId === operationId && isOpen(operation))
    // Its fact may have come while others had their turn.
    if (!openIn(await ledger.loadNewest(roomId))) return 'ended'
    const { observation } = await observe(live, roomId, now(), operationId)
    if (!observation) return 'open'
    const isBelieved = observation.exists || kind === 'destroy-room' || (await mayBeGone())
    let contradicted = false
    const { state } = await ledger.record(roomId, (current) => {
      const operation = openIn(current)
      const decided = operation && decideSettlement(current, operation, observation, { graceMs, contradictedBefore })
      contradicted = decided?.contradicted ?? false
      const events = decided?.events ?? []
      // The operation ends all the same.
      return isBelieved ? events : events.filter(({ event }) => event.type === 'RequestRejected')
    })
    if (!openIn(state)) return 'ended'
    return contradicted ? 'contradicted' : 'open'
  })

/** The result of a look at the vendor; `unanswered` = no clear answer. */
type Reconciled = Awaited<ReturnType<typeof record>> | { readonly outcome: 'unanswered'; readonly failure: VendorFailure }

export type ReconcileParts = Omit<SettleParts, 'graceMs' | 'mayBeGone'>

/** Asks the vendor about a room and records what no callback reported. */
export const reconcile = (parts: ReconcileParts, roomId: string): Promise<Reconciled> =>
  parts.inTurn(roomId, async () => {
    const look = await observe(parts.live, roomId, parts.now())
    return look.observation ? record(parts, look.observation) : { outcome: 'unanswered', failure: look.failure }
  })

/** Rules for looks that the service makes by itself. */
export interface Unasked {
  /** True while callbacks are being imported: rooms with such facts are not looked at until then. Default: no. */
  readonly isImporting?: (() => Promise<boolean>) | undefined
  readonly isWanted?: (state: RoomState) => boolean
  readonly decide?: typeof decideObservation
  /** Asked where the ledger holds the room to be there and the vendor does not show it. */
  readonly mayBeGone: () => Promise<boolean>
}

/**
 * The same by rules, which are applied when it is the room's turn.
 * @returns `unwanted`: it was not to be looked at any more; `doubted`: it is missing, and that is not recorded yet
 */
export const reconcileUnasked = (
  parts: ReconcileParts,
  roomId: string,
  { isImporting, isWanted = () => true, decide, mayBeGone }: Unasked,
): Promise<Reconciled | { readonly outcome: 'unwanted' } | { readonly outcome: 'doubted' }> =>
  parts.inTurn(roomId, async () => {
    const before = await parts.ledger.loadNewest(roomId)
    if (!isWanted(before)) return { outcome: 'unwanted' }
    if (isBackfilled(before) && (await isImporting?.())) return { outcome: 'unwanted' }
    const { observation, failure } = await observe(parts.live, roomId, parts.now())
    if (!observation) return { outcome: 'unanswered', failure }
    if (!observation.exists && before.life?.status === 'active' && !(await mayBeGone())) return { outcome: 'doubted' }
    return record(parts, observation, decide)
  })

/** @returns `adopted`: the ledger had no fact of the room before, and has one now; `found`: the facts that were added, in the order of recording */
const record = async ({ ledger }: ReconcileParts, observation: Observation, decide = decideObservation) => {
  let wasKnown = true
  const { state, appended } = await ledger.record(observation.roomId, (current) => {
    wasKnown = current.life !== undefined
    return decide(current, observation)
  })
  const found = state.sorted.filter(({ id }) => appended.includes(id)).toSorted((a, b) => a.revision - b.revision)
  return { outcome: 'looked', exists: observation.exists, adopted: !wasKnown && state.life !== undefined, found, state } as const
}
