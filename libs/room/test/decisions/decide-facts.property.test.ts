import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  decideVendorEvent,
  decideVendorEvents,
  evolveRoom,
  foldRoom,
  type IncomingFact,
  type UncommittedRoomEvent,
  type RecordedFact,
  type RoomEvent,
} from '../../src/index.js'
import { arbitraryFacts } from '../support/arbitraries.js'
import { at, recorded, requested } from '../support/fixtures.js'

const requests = fc.array(
  fc.tuple(fc.constantFrom('change-owner', 'update-room', 'destroy-room', 'create-room'), fc.integer({ min: 0, max: 3500 })),
  { maxLength: 4 },
)

const buildRequest = (kind: string, operationId: string, ms: number): RoomEvent => {
  switch (kind) {
    case 'change-owner':
      return requested('OwnerChangeRequested', operationId, { newOwner: 'ben' }, ms)
    case 'update-room':
      return requested('RoomUpdateRequested', operationId, { roomName: 'a', activityStatus: 1 }, ms)
    case 'destroy-room':
      return requested('RoomDestructionRequested', operationId, {}, ms)
    default:
      return requested('RoomCreationRequested', operationId, { owner: 'anna' }, ms)
  }
}

const toIncomingFact = ({ id, type, data, metadata }: RecordedFact): IncomingFact => {
  const { occurredAt, timeSource, actor } = metadata
  // `formerId` is the ID that earlier releases derived from the callback's raw bytes.
  return {
    id,
    formerId: () => `former ${id}`,
    fact: { type, data } as RecordedFact,
    occurredAt,
    timeSource,
    actor,
    source: 'callback',
    ours: true,
  }
}

/** Converts a decided event to the form in which it is read back from the store. */
const toStoredEvent = ({ id, event, metadata }: UncommittedRoomEvent, revision: number): RoomEvent =>
  recorded(event, { ...metadata, recordedAt: at(10_000 + revision) } as Partial<RecordedFact['metadata']>, { id, revision })

it('produces the same events whether callbacks, including duplicates, are processed in a batch or one at a time', async () => {
  await fc.assert(
    fc.property(
      requests,
      arbitraryFacts().chain((facts) =>
        fc.tuple(
          fc.nat(facts.length).map((known) => ({ known: facts.slice(0, known), fresh: facts.slice(known) })),
          fc
            .array(fc.nat(Math.max(0, facts.length - 1)), { maxLength: 8 })
            .map((duplicates) => duplicates.flatMap((index) => facts[index] ?? [])),
        ),
      ),
      (requestSpecs, [{ known, fresh }, duplicates]) => {
        const ledger = [...known, ...requestSpecs.map(([kind, ms], index) => buildRequest(kind, `op-${index}`, ms))]
        const incoming = [...fresh, ...duplicates].map(toIncomingFact)
        let state = foldRoom(ledger)
        const batchResults = decideVendorEvents(state, incoming)
        let revision = ledger.length
        const sequentialResults = incoming.map((incomingFact) => {
          const newEvents = decideVendorEvent(state, incomingFact)
          state = evolveRoom(
            state,
            newEvents.map((event) => toStoredEvent(event, revision++)),
          )
          return newEvents
        })
        expect(batchResults).toEqual(sequentialResults)
      },
    ),
    // Deliberately injected bugs took up to 90 runs to find.
    { numRuns: 500 },
  )
})
