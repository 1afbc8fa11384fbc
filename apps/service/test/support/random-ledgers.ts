import * as fc from 'fast-check'
import { at } from '../../../../libs/room/test/support/fixtures.js'
import { arbitraryLedgers } from '../../../../libs/room/test/support/ledgers.js'
import { isFact, getOperationId, type Outcome, type RecordedFact, type Request, type RoomEvent, type PointInTimeFilter } from '#room'

/** The number of ledgers that share the same accounts. */
const groupSize = 20

export interface RandomLedger {
  /** Ledgers in the same group use the same accounts. */
  readonly group: number
  readonly roomId: string
  readonly events: readonly RoomEvent[]
  readonly asOf: PointInTimeFilter
}

const moment = fc.integer({ min: -1, max: 3501 })
const operation = fc.constantFrom('a', 'b', undefined)
const call = fc.oneof(
  fc.constantFrom('RoomDestructionRequested', 'OwnerChangeRequested').map((type) => ({ type, parameters: { newOwner: 'ben' } })),
  fc.constantFrom('RequestAccepted', 'RequestRejected', 'RequestUnresolved').map((type) => ({ type, parameters: undefined })),
)

/** Builds a request event if `parameters` is set. Otherwise, builds an outcome event. */
const toOperationEvent = ({ type, parameters }: { type: string; parameters: object | undefined }, roomId: string, operationId: string) =>
  (parameters
    ? { type, data: { operationId, roomId, parameters, requestedBy: { kind: 'apiKey', id: 'dashboard' } } }
    : { type, data: { operationId, cause: 'x', vendor: { errorCode: 0 }, statistics: { totalViewers: 3 } } }) as Request | Outcome

/**
 * Shifts the recording time of events that occur between 10 s and 200 s, so that they are recorded after they occurred. This makes their
 * timestamps plausible, which lets a second `RoomDestroyed` prove that a `RoomCreated` was lost. Other events are not shifted.
 */
const getRecordingOffset = ({ metadata: { occurredAt } }: RecordedFact): number =>
  occurredAt > at(10_000) && occurredAt <= at(200_000) ? Date.parse(occurredAt) - Date.parse(at(0)) : 0

/** Generates random room and operation events with clock skew, and query times at or near the event times. */
const arbitraryLedger = (n: number): fc.Arbitrary<RandomLedger> => {
  const roomId = `room ${String(n).padStart(4, '0')}`
  const group = Math.floor(n / groupSize)
  const calls = fc.array(fc.tuple(call, fc.constantFrom('a', 'b'), moment), { maxLength: 5 })
  return fc
    .tuple(arbitraryLedgers, calls, fc.iterator(fc.tuple(moment, operation), { minLength: Infinity }))
    .chain(([generatedFacts, operationCalls, randomValues]) => {
      const facts = generatedFacts.map((fact): RecordedFact => {
        const [recordedMs, operationId] = randomValues.next().value
        const recordedAt = at(getRecordingOffset(fact) + recordedMs)
        return { ...fact, metadata: { ...fact.metadata, recordedAt, ...(operationId !== undefined && { operationId }) } }
      })
      const timedEvents = operationCalls.map(([operationCall, operationId, ms]) => ({
        ...toOperationEvent(operationCall, roomId, operationId),
        ms,
      }))
      const operationEvents = timedEvents.map(({ ms, ...event }) => ({
        ...event,
        metadata: { ...operationMetadata, occurredAt: at(ms), recordedAt: at(ms) },
      }))
      const shuffledEvents = fc.shuffledSubarray([...facts, ...operationEvents], { minLength: facts.length + operationEvents.length })
      return shuffledEvents.chain((orderedEvents) => {
        const events = dropImpossibleEvents(orderedEvents as RoomEvent[]).map((event, revision) =>
          assignIdentifiers(event, roomId, group, n, revision),
        )
        const arbitraryTime = (name: 'occurredAt' | 'recordedAt') =>
          fc.oneof(moment.map(at), ...(events.length > 0 ? [fc.constantFrom(...events.map(({ metadata }) => metadata[name]))] : []))
        const [occurredTimes, recordedTimes] = [arbitraryTime('occurredAt'), arbitraryTime('recordedAt')]
        const asOf = fc.oneof(
          occurredTimes.map((occurredAt) => ({ at: occurredAt })),
          recordedTimes.map((knownAt) => ({ knownAt })),
          fc.tuple(occurredTimes, recordedTimes).map(([occurredAt, knownAt]) => ({ at: occurredAt, knownAt })),
        )
        return asOf.map((filter) => ({ roomId, group, events, asOf: filter }))
      })
    })
}

const operationMetadata = {
  schema: 1,
  source: 'command',
  timeSource: 'received',
  salt: '',
  actor: { kind: 'apiClient', id: 'dashboard' },
  sdkAppId: 1,
} as const

/** Drops events that the service never writes: a second request for an operation, and events that precede their operation's request. */
const dropImpossibleEvents = (events: readonly RoomEvent[]): RoomEvent[] => {
  const requestedIds = new Set<string>()
  return events.filter((event) => {
    const operationId = getOperationId(event)
    if (operationId === undefined) {
      return true
    }
    const wasRequested = requestedIds.has(operationId)
    if (isFact(event) || !('parameters' in event.data)) {
      return wasRequested
    }
    requestedIds.add(operationId)
    return !wasRequested
  })
}

/** Gives an event a valid UUID that preserves its sort order, and gives its accounts the group's suffix. */
const assignIdentifiers = (event: RoomEvent, roomId: string, group: number, n: number, revision: number): RoomEvent => {
  const tieBreaker = isFact(event) ? event.id[0]! : 'a'
  const idSuffix = String(n * 100 + revision).padStart(12, '0')
  const data = JSON.parse(JSON.stringify(event.data), (key, value: unknown) =>
    ['owner', 'from', 'to', 'newOwner'].includes(key) ? `${String(value)}-${group}` : value,
  ) as object
  return { ...event, data: { ...data, roomId }, id: `${tieBreaker}0000000-0000-5000-8000-${idSuffix}`, revision } as RoomEvent
}

/** Generates ledgers in room ID order. The same seed gives the same ledgers. */
export const generateRandomLedgers = (count: number, seed: number): Promise<RandomLedger[]> =>
  Array.fromAsync({ length: count }, async (_, n) => (await fc.sample(arbitraryLedger(n), { numRuns: 1, seed: seed + n }))[0]!)
