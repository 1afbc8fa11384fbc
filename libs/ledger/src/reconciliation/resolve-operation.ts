import {
  acceptedButNotDone,
  decideObservation,
  decideOutcome,
  isAsRequested,
  isContradicted,
  isOperationOpen,
  type DecidedEvent,
  type Observation,
  type Operation,
  type RoomState,
  type VendorAnswer,
} from '#room'
import { deriveId } from '../envelope.js'
import { observeRoom, type BackgroundCheckDeps } from './reconcile-room.js'

export interface ResolveOperationDeps extends BackgroundCheckDeps {
  /** How long after a call without a clear answer the vendor may still carry it out, in milliseconds. */
  readonly graceMs: number
}

/**
 * Ends an operation that no callback has ended, by looking at the vendor's room: confirmed where it is as asked, or says
 * nothing of it though the vendor had said OK; rejected where it is not, and two looks show that if the vendor had said OK.
 * @param contradictedBefore a look at least five seconds ago came to `contradicted`
 * @returns `contradicted`: the vendor had said OK, and its room is otherwise, which one look more must show;
 *   `open`: it must be looked at again
 */
export const resolveOperation = (parts: ResolveOperationDeps, { roomId, operationId, kind }: Operation, contradictedBefore: boolean) =>
  parts.roomMutex.runExclusive(roomId, async (): Promise<'ended' | 'contradicted' | 'open'> => {
    const { ledger, graceMs, mayRecordAsGone: mayBeGone } = parts
    const openIn = ({ operations }: RoomState): Operation | undefined =>
      operations.find((operation) => operation.operationId === operationId && isOperationOpen(operation))
    // Its fact may have come while others had their turn.
    if (!openIn(await ledger.loadCurrent(roomId))) {
      return 'ended'
    }
    const observation = await observeRoom(parts, roomId, operationId)
    if ('failure' in observation) {
      return 'open'
    }
    const isBelieved = observation.exists || kind === 'destroy-room' || (await mayBeGone())
    const { result, state } = await ledger.record(roomId, (current) => {
      const operation = openIn(current)
      const events = operation ? decideSettlement(current, operation, observation, graceMs, contradictedBefore) : []
      if (events === 'contradicted') {
        return { events: [], result: { isContradicted: true } }
      }
      // While a missing room is in doubt, no fact is recorded, but the operation is still rejected.
      const eventsToRecord = isBelieved ? events : events.filter(({ event }) => event.type === 'RequestRejected')
      return { events: eventsToRecord, result: { isContradicted: false } }
    })
    if (!openIn(state)) {
      return 'ended'
    }
    return result.isContradicted ? 'contradicted' : 'open'
  })

/** Decides on an open operation by a look at the vendor: done, not done, or, with no events, to be looked at again. */
const decideSettlement = (
  state: RoomState,
  operation: Operation,
  observation: Observation,
  graceMs: number,
  contradictedBefore: boolean,
): readonly DecidedEvent[] | 'contradicted' => {
  const { operationId, status, answeredAt, requestedAt } = operation
  /** The end of the operation, and the other findings of the look, which it has not caused. */
  const rejection = (vendor: VendorAnswer, cause: string): readonly DecidedEvent[] => {
    const { operationId: _, ...found } = observation
    const rejected = { type: 'RequestRejected', data: { operationId, vendor, cause } } as const
    const others = { ...state, operations: state.operations.filter((other) => other.operationId !== operationId) }
    return [...decideOutcome(state, deriveId('RequestRejected', operationId), rejected), ...decideObservation(others, found)]
  }
  if (status !== 'accepted') {
    if (isAsRequested(operation, observation)) {
      return decideObservation(state, observation)
    }
    return Date.parse(observation.observedAt) < Date.parse(answeredAt ?? requestedAt) + graceMs ? [] : rejection({}, 'not-as-requested')
  }
  if (!isContradicted(operation, observation, state.operations)) {
    return decideObservation(state, observation)
  }
  // Events recorded while the vendor was being asked may be newer than its answer.
  if (state.heardAt >= observation.observedAt) {
    return []
  }
  if (!contradictedBefore) {
    return 'contradicted'
  }
  const { statistics: _, ...vendor } = operation.vendor ?? {}
  return rejection(vendor, acceptedButNotDone)
}
