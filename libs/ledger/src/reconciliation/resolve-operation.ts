import {
  decideOtherChanges,
  decideResolution,
  findReversedFields,
  isOperationOpen,
  mayLagBehindCallbacks,
  withoutFields,
  type Observation,
  type Operation,
  type RoomField,
  type RoomState,
} from '#room'
import { deriveId } from '../common/envelope.js'
import { confirmAbsence, fetchRoomObservation, type BackgroundReconciliationDeps } from './reconcile-room.js'

export interface ResolveOperationDeps extends BackgroundReconciliationDeps {
  /** How long the vendor might still execute a call after the call ended without a clear outcome, in milliseconds. */
  readonly lateExecutionMs: number
}

/**
 * Resolves an operation that no callback has confirmed, by reading the room from the vendor.
 * @param wasContradictedBefore is true if this function returned `contradicted` at least `secondCheckMs` ago
 * @returns `ended`, `contradicted` if a second check must confirm the contradiction, or `open` if the check must be repeated
 */
export const resolveOperation = (deps: ResolveOperationDeps, { roomId, operationId, kind }: Operation, wasContradictedBefore: boolean) =>
  deps.roomMutex.runExclusive(roomId, async (): Promise<'ended' | 'contradicted' | 'open'> => {
    const { ledger, lateExecutionMs, mayRecordAsGone } = deps
    const findOpenOperation = ({ operations }: RoomState): Operation | undefined =>
      operations.find((operation) => operation.operationId === operationId && isOperationOpen(operation))
    // A callback may have confirmed the operation while this task was waiting for the mutex.
    const room = await ledger.loadCurrent(roomId)
    const request = findOpenOperation(room)
    if (!request) {
      return 'ended'
    }
    const observation = await readForOperation(deps, request, room)
    if (!observation) {
      return 'open'
    }
    const options = { lateExecutionMs, wasContradictedBefore, rejectionEventId: deriveId('RequestRejected', operationId) }
    const isTrusted = observation.exists || kind === 'destroy-room' || (await mayRecordAsGone())
    // A resolution compares the read with the room as it was at the request, so it takes the full history.
    const { result, state } = await ledger.record(roomId, (current) => {
      const operation = findOpenOperation(current)
      const resolution = operation ? decideResolution(current, operation, observation, options) : []
      const isContradicted = resolution === 'contradicted'
      const events = isContradicted ? decideOtherChanges(current, operation!, observation) : resolution
      // If the missing room may not be marked as destroyed yet, store only the rejection of the operation.
      const eventsToRecord = isTrusted ? events : events.filter(({ event }) => event.type === 'RequestRejected')
      return { events: eventsToRecord, result: { isContradicted } }
    })
    if (!findOpenOperation(state)) {
      return 'ended'
    }
    return result.isContradicted ? 'contradicted' : 'open'
  })

/**
 * Reads the room for an operation's check. One read never reverses a recent callback: such a value is left out, or read again if the
 * operation needs it.
 * @returns undefined if the check must be repeated
 */
const readForOperation = async (
  deps: ResolveOperationDeps,
  operation: Operation,
  roomBefore: RoomState,
): Promise<Observation | undefined> => {
  const { roomId, operationId, kind, status, parameters } = operation
  const isRequested = (field: RoomField): boolean => (field === 'owner' ? 'newOwner' : field) in parameters
  const readRoom = () => fetchRoomObservation(deps, roomId, roomBefore, operationId)
  const first = await readRoom()
  if ('failure' in first) {
    return undefined
  }
  const room = await deps.ledger.completeRoom(roomId, roomBefore, { read: first, graceMs: deps.graceMs })
  if (mayLagBehindCallbacks(room, first, deps.graceMs)) {
    return undefined
  }
  // The vendor's OK to a destroy is a witness that the room is gone.
  const isAcceptedDestroy = kind === 'destroy-room' && status === 'accepted'
  const isNeededAgain = findReversedFields(room, first, deps.graceMs).some(isRequested)
  const latest = isNeededAgain ? await readRoom() : first
  const read = isAcceptedDestroy ? latest : await confirmAbsence(room, latest, readRoom)
  if ('failure' in read) {
    return undefined
  }
  const reversedFields = findReversedFields(room, read, deps.graceMs)
  return withoutFields(
    read,
    reversedFields.filter((field) => !isRequested(field)),
  )
}
