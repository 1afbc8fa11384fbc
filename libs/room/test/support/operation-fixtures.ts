import {
  foldRoom,
  isOperationContradicted,
  type Fact,
  type Observation,
  type Operation,
  type Request,
  type RoomEvent,
} from '../../src/index.js'
import { accepted, created, fact, buildObservation, observed, getOperation, recorded, requested } from './fixtures.js'

export type RequestType = Request['type']
export const defaultParameters: Record<RequestType, object> = {
  RoomCreationRequested: { owner: 'anna', roomName: 'a', seatTemplate: 's' },
  RoomUpdateRequested: { roomName: 'a', category: [1] },
  OwnerChangeRequested: { newOwner: 'ben' },
  RoomDestructionRequested: {},
}
export const statistics = { totalViewers: 7 }
const roomCreated = fact(created('anna', { roomName: 'old', category: [] }), 0)
/** Builds the events of an operation that is requested at 10 s and accepted one second later. */
export const acceptedOperationEvents = (kind: RequestType, parameters = defaultParameters[kind]): RoomEvent[] => [
  ...(kind === 'RoomCreationRequested' ? [] : [roomCreated]),
  requested(kind, 'op', parameters, 10_000),
  accepted('op', 11_000, statistics),
]
export const rejectedAsNotDone = (vendor: object = { errorCode: 0 }): RoomEvent =>
  recorded({ type: 'RequestRejected', data: { operationId: 'op', vendor, cause: 'accepted-but-not-done' } }, { source: 'command' })

/** Builds a reconciliation event that is attributed to the operation regardless of its result, as earlier releases did. */
export const recordedCheck = (observation: Fact): RoomEvent =>
  fact(observation, 60_000, { source: 'reconciliation', timeSource: 'observed', operationId: 'op' })
export const foldOperation = (events: readonly RoomEvent[]): Operation => getOperation(foldRoom(events), 'op')
export const isContradictedBy = (events: readonly RoomEvent[], observation: Fact): boolean => {
  const { operations } = foldRoom(events)
  return isOperationContradicted(foldOperation(events), toObservation(observation), operations)
}
export const toObservation = (observation: Fact): Observation =>
  buildObservation(observation.type === 'RoomObserved' ? observation.data : {}, 60_000)

export const destroyedWithLastInfo = (lastInfo: object): Fact => ({
  type: 'RoomDestroyed',
  data: { roomId: 'r', cause: 'DestroyByUser', lastInfo },
})
export const observedMissing = observed(false)
export const observedPresent = observed(true, 'anna')
