import * as fc from 'fast-check'
import { v5 } from 'uuid'
import type { EventToAppend, JsonObject } from '#store'
import {
  createdFact,
  destroyedFact,
  createHistoryFact,
  createdFactWithCoarseTime,
  observedMissingFact,
  observedFact,
} from '../../libs/store/test/projections/history.js'
import type { ProjectionInputEvent } from '../../libs/store/test/projections/projection-runner.js'
import { edgeCaseRooms, type EdgeCaseRoom } from './edge-case-rooms.js'

/** The events of one room's stream, and any special handling of that stream. */
export interface CorpusRoom extends Omit<EdgeCaseRoom, 'events'> {
  readonly id: string
  readonly events: readonly EventToAppend[]
}

const randomRoomCount = 200
const person = fc.constantFrom('ann', 'ben', 'carla', '144115216631667826', 'Zoë', '管理员', 'user:7')
const text = fc.oneof(fc.constantFrom('a', 'b', 'First', ''), fc.string({ unit: 'grapheme', maxLength: 12 }), fc.string({ maxLength: 12 }))
const key = fc.constantFrom('level', 'theme', 'k', 'toString', '__proto__', 'ключ', 'a.b')
/** There are few distinct timestamps, so that many facts tie and are ordered by rank and ID. */
const timeMs = fc.integer({ min: 0, max: 40 }).map((n) => n * 250)
const operation = fc.integer({ min: 1, max: 80 }).map((n) => `operation-${n}`)
const requestTypes = ['RoomCreationRequested', 'RoomUpdateRequested', 'OwnerChangeRequested', 'RoomDestructionRequested'] as const
const outcomeTypes = ['RequestAccepted', 'RequestRejected', 'RequestUnresolved'] as const
const actor = fc.record({ kind: fc.constantFrom('account', 'apiClient', 'system'), id: person })

const info: fc.Arbitrary<JsonObject> = fc.record(
  {
    roomName: text,
    notice: text,
    maxMemberCount: fc.oneof(fc.integer({ min: 0, max: 1e9 }), fc.constantFrom(2 ** 53, 0.1, 1e21)),
    isMessageDisabled: fc.boolean(),
    category: fc.array(fc.integer({ min: 0, max: 99 }), { maxLength: 3 }),
    isPublicVisible: fc.boolean(),
  },
  { requiredKeys: [] },
)

const factAt = (ms: number, metadata: JsonObject): fc.Arbitrary<ProjectionInputEvent> =>
  fc.oneof(
    { weight: 4, arbitrary: info.map((roomInfo) => createHistoryFact(ms, 'RoomUpdated', { info: roomInfo }, metadata)) },
    { weight: 4, arbitrary: fc.tuple(person, person).map(([from, to]) => createHistoryFact(ms, 'OwnerChanged', { from, to }, metadata)) },
    {
      weight: 2,
      arbitrary: fc.dictionary(key, text, { maxKeys: 4 }).map((entries) => createHistoryFact(ms, 'RoomMetadataSet', { entries }, metadata)),
    },
    {
      weight: 1,
      arbitrary: fc.array(key, { maxLength: 3 }).map((keys) => createHistoryFact(ms, 'RoomMetadataDeleted', { keys }, metadata)),
    },
    {
      weight: 2,
      arbitrary: fc
        .tuple(fc.constantFrom('add', 'delete'), fc.array(person, { maxLength: 3 }))
        .map(([change, admins]) => createHistoryFact(ms, 'RoomAdminsChanged', { change, admins }, metadata)),
    },
    { weight: 1, arbitrary: fc.tuple(person, info).map(([owner, roomInfo]) => createdFact(ms, roomInfo, owner)) },
    { weight: 1, arbitrary: info.map((roomInfo) => createdFactWithCoarseTime(ms, roomInfo)) },
    {
      weight: 1,
      arbitrary: fc.constantFrom('DestroyByUser', 'DestroyBySystem', null).map((cause) => destroyedFact(ms, cause, { roomName: 'Last' })),
    },
    { weight: 1, arbitrary: fc.tuple(person, info).map(([owner, roomInfo]) => observedFact(ms, owner, roomInfo)) },
    { weight: 1, arbitrary: fc.constant(observedMissingFact(ms)) },
  )
const request = fc
  .tuple(timeMs, fc.constantFrom(...requestTypes), operation, fc.option(text, { nil: undefined }))
  .map(([ms, type, operationId, reason]) =>
    createHistoryFact(ms, type, {
      operationId,
      parameters: {},
      requestedBy: { kind: 'apiKey', id: 'dashboard' },
      ...(reason !== undefined && { reason }),
    }),
  )
const outcome = fc
  .tuple(timeMs, fc.constantFrom(...outcomeTypes), operation)
  .map(([ms, type, operationId]) => createHistoryFact(ms, type, { operationId, vendor: { requestId: 'r', errorCode: 0 } }))
const metadata: fc.Arbitrary<JsonObject> = fc.oneof(
  { weight: 3, arbitrary: actor.map((factActor) => ({ actor: factActor })) },
  {
    weight: 1,
    arbitrary: fc.tuple(actor, operation).map(([factActor, operationId]) => ({ actor: factActor, operationId, attribution: 'unique' })),
  },
  {
    weight: 1,
    arbitrary: timeMs.map((ms) => ({ timeSource: 'observed', occurredAfter: new Date(ms).toISOString(), source: 'reconciliation' })),
  },
)
const event = fc.oneof(
  { weight: 8, arbitrary: fc.tuple(timeMs, metadata).chain(([ms, factMetadata]) => factAt(ms, factMetadata)) },
  { weight: 2, arbitrary: request },
  { weight: 1, arbitrary: outcome },
)

/** The UUID namespace for the event IDs in the corpus. */
const namespace = '5a0f6c0e-6a53-5f0c-8f0e-2b7f3d1c9e44'

/** Generates the corpus. A seed always yields the same events and the same IDs, because IDs break ties between equal timestamps. */
export const generateCorpus = async (seed = 20_260_326): Promise<CorpusRoom[]> => {
  const randomHistories = await fc.sample(fc.array(event, { minLength: 20, maxLength: 40, size: 'max' }), {
    seed,
    numRuns: randomRoomCount,
  })
  const rooms: EdgeCaseRoom[] = [...randomHistories.map((events, n) => ({ what: `random events ${n}`, events })), ...edgeCaseRooms]
  return rooms.map((room, n) => {
    const id = room.id ?? `r${n}`
    const events = room.events.map(({ type, data, metadata }, eventIndex) => ({
      id: v5(`${seed}/${n}/${eventIndex}`, namespace),
      type: type!,
      data: { ...data, roomId: id },
      metadata: metadata!,
    }))
    return { ...room, id, events }
  })
}
