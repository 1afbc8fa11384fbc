import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  decideVendorEvent,
  evolveRoom,
  foldFacts,
  foldRoom,
  toInMemoryFact,
  initialRoomState,
  type IncomingFact,
  type RecordedFact,
  type RoomEvent,
  type RoomState,
} from '../../src/index.js'
import { arbitraryFacts, arbitraryShuffledFacts } from '../support/arbitraries.js'
import { at, created, destroyed, metadataSet, observed, ownerChanged } from '../support/fixtures.js'
import { referenceRoom } from '../reference/room.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

/** Deliberately injected bugs took up to 220 runs to find, or up to 2,650 if only the reference comparison could detect them. */
const runs = { numRuns: scaleCaseCount(1000) }

const summarizeRoom = ({ life }: RoomState) =>
  life && {
    life: life.life,
    status: life.status,
    owner: life.owner,
    info: life.info,
    metadata: life.metadata,
    admins: life.admins,
    createdAt: life.createdAt,
    updatedAt: life.updatedAt,
    destroyedAt: life.destroyedAt,
    cause: life.destroyCause,
  }

const toIncomingFact = (fact: RecordedFact): IncomingFact => {
  const { occurredAt, timeSource, source, actor } = fact.metadata
  return { id: fact.id, fact, occurredAt, timeSource, source, actor, ours: false }
}

/** Handles an incoming fact as the service does: decide, append, and fold. */
const receive = (state: RoomState, fact: RecordedFact): RoomState => {
  const [event] = decideVendorEvent(state, toIncomingFact(fact))
  return event ? evolveRoom(state, [fact as RoomEvent]) : state
}

describe('folding events into room state', () => {
  it('produces the same room state regardless of order and duplicates', async () => {
    await fc.assert(
      fc.property(arbitraryShuffledFacts, ({ once, again }) => {
        expect(foldRoom(again).life).toEqual(foldRoom(once).life)
        expect(foldRoom(again).facts.map(({ id }) => id)).toEqual(foldRoom(once).facts.map(({ id }) => id))
      }),
      runs,
    )
  })

  it('produces the same state whether events are applied one at a time, in batches, or all at once', async () => {
    await fc.assert(
      fc.property(arbitraryShuffledFacts, fc.array(fc.integer({ min: 1, max: 4 })), ({ again }, sizes) => {
        const atOnce = foldRoom(again)
        // `foldFacts` skips the fast path for facts that are newer than all the others.
        expect({ facts: atOnce.facts, life: atOnce.life }).toEqual(foldFacts(again.map(toInMemoryFact)))
        expect(again.reduce((state, fact) => evolveRoom(state, [fact]), initialRoomState)).toEqual(atOnce)
        let state = initialRoomState
        for (let start = 0, i = 0; start < again.length; i += 1) {
          const end = start + (sizes[i % Math.max(1, sizes.length)] ?? 3)
          state = evolveRoom(state, again.slice(start, end))
          start = end
        }
        expect(state).toEqual(atOnce)
      }),
      runs,
    )
  })

  it('orders RoomCreated after a RoomDestroyed event from the same second, even if RoomDestroyed arrives later', () => {
    const wholeSecondTime = { timeSource: 'createTime' } as const
    const facts = [created('anna').at(0), created('ben').at(1000, wholeSecondTime), metadataSet({}).at(1100), destroyed().at(1300)]
    expect(foldRoom(facts).life).toMatchObject({ life: 2, status: 'active', owner: 'ben' })
  })

  it("applies a callback that arrives after a check found the room gone, and is dated in that check's window", () => {
    const check = { source: 'reconciliation', timeSource: 'observed', window: { after: at(8_500), by: at(13_000) } } as const
    const facts = [
      created('anna').at(0),
      destroyed(null).at(10_000, check),
      observed(false).at(10_000, check),
      ownerChanged('anna', 'ben').at(11_000),
    ]
    const { life } = facts.reduce((state, fact) => evolveRoom(state, [fact]), initialRoomState)

    expect(life).toMatchObject({ status: 'destroyed', owner: 'ben', destroyedAt: at(11_000) })
    expect(life).toEqual(foldRoom(facts).life)
  })

  it('matches the reference implementation', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), (facts) => {
        expect(summarizeRoom(foldRoom(facts))).toEqual(referenceRoom(facts)?.room)
      }),
      { numRuns: scaleCaseCount(4000) },
    )
  })

  it('records each callback once if it is delivered up to three times in any order', async () => {
    await fc.assert(
      fc.property(arbitraryShuffledFacts, ({ once, again }) => {
        const state = [...again, ...once].reduce(receive, initialRoomState)
        expect(state.facts.map(({ id }) => id).toSorted()).toEqual(once.map(({ id }) => id).toSorted())
        expect(state.life).toEqual(foldRoom(once).life)
      }),
      runs,
    )
  })

  it('detects a duplicate of an event that has no vendor timestamp', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), arbitraryFacts({ maxLength: 3 }), ([first, ...rest], laterFacts) => {
        fc.pre(first !== undefined)
        const receivedFact = { ...first!, metadata: { ...first!.metadata, timeSource: 'received' as const } }
        const duplicate = { ...receivedFact, metadata: { ...receivedFact.metadata, occurredAt: at(9_999_999) } }
        const state = [receivedFact, ...rest, ...laterFacts.map((fact) => ({ ...fact, id: `later ${fact.id}` }))].reduce(
          receive,
          initialRoomState,
        )
        expect(decideVendorEvent(state, toIncomingFact(duplicate))).toEqual([])
      }),
      runs,
    )
  })

  it('starts with a clean state when a destroyed room is created again', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), fc.boolean(), (facts, withinSecond) => {
        const previousLifeNumber = foldRoom(facts).life?.life ?? 0
        const baseMetadata = {
          ...facts[0]?.metadata,
          schema: 1,
          recordedAt: at(0),
          source: 'callback',
          salt: '',
          actor: { kind: 'account', id: 'a' },
          sdkAppId: 1,
        } as const
        const destruction = {
          type: 'RoomDestroyed',
          data: { roomId: 'r', cause: 'DestroyByUser' },
          id: 'z1',
          revision: 100,
          metadata: { ...baseMetadata, occurredAt: at(5400), timeSource: 'eventTime' },
        } as RecordedFact
        const recreation = {
          type: 'RoomCreated',
          data: { roomId: 'r', owner: 'new', info: {} },
          id: 'z2',
          revision: 101,
          metadata: { ...baseMetadata, occurredAt: at(withinSecond ? 5000 : 6000), timeSource: 'createTime' },
        } as RecordedFact
        const { life } = foldRoom([recreation, ...facts, destruction])
        const wasOpen = foldRoom(facts).life?.status === 'active'
        // If the room is not open, `RoomCreated` is not moved. It comes first in its second, and `RoomDestroyed` then ends that broadcast.
        const comesFirst = withinSecond && !wasOpen
        expect(life).toMatchObject({
          owner: 'new',
          status: comesFirst ? 'destroyed' : 'active',
          origin: 'created',
          info: {},
          metadata: {},
          admins: [],
        })
        expect(life!.life).toBe(previousLifeNumber + (previousLifeNumber === 0 && !comesFirst ? 2 : 1))
      }),
      runs,
    )
  })
})
