import fc from 'fast-check'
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
} from '../src/index.js'
import { arbitraryFacts } from './arbitraries.js'
import { at, recorded, requested } from './fixtures.js'

const requests = fc.array(
  fc.tuple(fc.constantFrom('change-owner', 'update-room', 'destroy-room', 'create-room'), fc.integer({ min: 0, max: 3500 })),
  { maxLength: 4 },
)

const requestOf = (kind: string, operationId: string, ms: number): RoomEvent => {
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

const incomingOf = ({ id, type, data, metadata }: RecordedFact): IncomingFact => {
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
const asWritten = ({ id, event, metadata }: UncommittedRoomEvent, revision: number): RoomEvent =>
  recorded(event, { ...metadata, recordedAt: at(10_000 + revision) } as Partial<RecordedFact['metadata']>, { id, revision })

it('produces the same events whether callbacks, including duplicates, are processed in a batch or one at a time', () => {
  fc.assert(
    fc.property(
      requests,
      arbitraryFacts().chain((all) =>
        fc.tuple(
          fc.nat(all.length).map((known) => ({ known: all.slice(0, known), fresh: all.slice(known) })),
          fc
            .array(fc.nat(Math.max(0, all.length - 1)), { maxLength: 8 })
            .map((duplicates) => duplicates.flatMap((index) => all[index] ?? [])),
        ),
      ),
      (requestSpecs, [{ known, fresh }, duplicates]) => {
        const ledger = [...known, ...requestSpecs.map(([kind, ms], index) => requestOf(kind, `op-${index}`, ms))]
        const incoming = [...fresh, ...duplicates].map(incomingOf)
        let state = foldRoom(ledger)
        const together = decideVendorEvents(state, incoming)
        let revision = ledger.length
        const oneByOne = incoming.map((incomingFact) => {
          const decided = decideVendorEvent(state, incomingFact)
          state = evolveRoom(
            state,
            decided.map((event) => asWritten(event, revision++)),
          )
          return decided
        })
        expect(together).toEqual(oneByOne)
      },
    ),
    // Deliberately injected bugs took up to 90 runs to find.
    { numRuns: 500 },
  )
})
