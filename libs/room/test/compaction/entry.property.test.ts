import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  addMilliseconds,
  compactRoom,
  decideDrift,
  decideNewValues,
  decideObservation,
  decideOnCachedRoom,
  decideOutcome,
  decideRequest,
  decideVendorEvent,
  findDrift,
  findReversedFields,
  foldRoom,
  FullHistoryRequiredError,
  isUnchangedSince,
  mayLagBehindCallbacks,
  needsFullHistory,
  restoreRemovedFacts,
  type CachedRoom,
  type PastReferences,
  type RoomState,
} from '../../src/index.js'
import { requestedBy, roomId } from '../support/fixtures.js'
import { arbitraryLongRooms } from '../support/recorded-rooms.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const runs = { numRuns: scaleCaseCount(1_000) }
const graceMs = 10_000

interface Rooms {
  readonly full: RoomState
  readonly compacted: CachedRoom
}

const arbitraryRooms: fc.Arbitrary<Rooms> = fc
  .tuple(arbitraryLongRooms, fc.integer({ min: 1, max: 6 }))
  .map(([events, min]) => ({ full: foldRoom(events), compacted: compactRoom(foldRoom(events), { min, max: min + 1 }) }))
  .filter(({ compacted }) => compacted.snapshot !== undefined)

/** Most reads differ from the ledger in one value at most, because any finding needs the full history anyway. */
const arbitraryReads = fc.record({
  delayMs: fc.constantFrom(-2_000, 0, 3_000, 30_000, 500_000),
  unknownFacts: fc.constantFrom(0, 0, 0, 1, 5),
  difference: fc.constantFrom({}, {}, { exists: false }, { owner: 'anna' }, { owner: 'ben' }, { info: { roomName: 'a' } }),
})

const toRead = ({ life, heardAt, factRevision }: RoomState, { delayMs, unknownFacts, difference }) => ({
  roomId,
  exists: life?.status === 'active',
  ...(life?.owner && { owner: life.owner }),
  info: life?.info,
  ...difference,
  sentAt: addMilliseconds(heardAt, delayMs),
  knownRevision: factRevision - unknownFacts,
  eventId: String,
})

/** @returns true if the compacted room was enough */
const expectSameQuery = ({ full, compacted }: Rooms, references: PastReferences, query: (room: RoomState) => unknown): boolean => {
  const isEnough = !needsFullHistory(compacted, references)
  expect(query(isEnough ? compacted : restoreRemovedFacts(compacted, full))).toEqual(query(full))
  return isEnough
}

/** @returns true if the compacted room was enough */
const expectSameDecision = ({ full, compacted }: Rooms, references: PastReferences, decide): boolean => {
  let decision
  try {
    decision = decideOnCachedRoom(compacted, references, decide)
  } catch (error) {
    expect(error).toBeInstanceOf(FullHistoryRequiredError)
    return false
  }
  expect(decision).toEqual(decide(full))
  return true
}

/** Also asserts that the entry check lets some cases pass, and stops some. */
const expectForAllRooms = async (check: (rooms: Rooms, read) => readonly boolean[]): Promise<void> => {
  const outcomes = new Set<boolean>()
  await fc.assert(
    fc.property(arbitraryRooms, arbitraryReads, (rooms, read) => {
      for (const wasEnough of check(rooms, toRead(rooms.full, read))) {
        outcomes.add(wasEnough)
      }
    }),
    runs,
  )
  expect(outcomes).toEqual(new Set([true, false]))
}

describe('whatever passes the entry check of a compacted room', () => {
  it('compares a read as the full history does', async () => {
    await expectForAllRooms((rooms, read) =>
      [findReversedFields, findDrift, mayLagBehindCallbacks].map((compare) =>
        expectSameQuery(rooms, { read, graceMs }, (room) => compare(room, read, graceMs)),
      ),
    )
  })

  it('records a read as the full history does', async () => {
    await expectForAllRooms((rooms, read) => [
      expectSameDecision(rooms, { read }, (room) => ({ events: decideObservation(room, read) })),
      expectSameDecision(rooms, { read }, (room) => ({ events: decideNewValues(room, read) })),
      expectSameDecision(rooms, { read, graceMs }, (room) => ({ events: decideDrift(room, read, graceMs) })),
    ])
  })

  it('judges each revision as the full history does', async () => {
    await expectForAllRooms((rooms) =>
      rooms.full.facts.map(({ revision }) => expectSameQuery(rooms, { revisions: [revision] }, (room) => isUnchangedSince(room, revision))),
    )
  })

  it('recognizes each repeated callback, also if its implausible time has become plausible', async () => {
    await expectForAllRooms((rooms) =>
      rooms.full.facts.map(({ id, type, data, metadata }) => {
        const time = metadata.claimedAt === undefined ? {} : { occurredAt: metadata.claimedAt, timeSource: 'eventTime' }
        const incoming = { ...metadata, ...time, id, fact: { type, data }, ours: false }
        return expectSameDecision(rooms, {}, (room) => ({ events: decideVendorEvent(room, incoming) }))
      }),
    )
  })

  it('decides the outcome and the retry of each operation as the full history does', async () => {
    await expectForAllRooms((rooms) =>
      rooms.full.operations.flatMap(({ operationId, kind, parameters }) => {
        const outcome = { type: 'RequestRejected', data: { operationId, vendor: { errorCode: 1 } } }
        const retry = { kind, roomId, parameters, requestedBy, operationId: 'retry', requestId: 'request', retryOf: operationId }
        return [
          expectSameDecision(rooms, { operationId }, (room) => ({ events: decideOutcome(room, 'outcome', outcome) })),
          expectSameDecision(rooms, { retryOf: operationId }, (room) => ({ events: [], ...decideRequest(room, retry) })),
        ]
      }),
    )
  })
})

it('needs the full history for a decision that names no references', async () => {
  const [{ compacted }] = await fc.sample(arbitraryRooms, 1)

  expect(() => decideOnCachedRoom(compacted, undefined, () => ({ events: [] }))).toThrow(FullHistoryRequiredError)
})
