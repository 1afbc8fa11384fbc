import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  evolveRoom,
  initialRoomState,
  assignLifeNumbers,
  buildRoomTimeline,
  type UncommittedRoomEvent,
  type RecordedFact,
  type RoomState,
} from '../../src/index.js'
import { arbitraryFacts } from '../support/arbitraries.js'
import { created, destroyed, summarizeFact, observed, requestedBy } from '../support/fixtures.js'

/** Deliberately injected bugs took up to 230 runs to find. */
const runs = { numRuns: 1000 }

const toUncommittedEvent = ({ id, metadata, type, data }: RecordedFact): UncommittedRoomEvent => {
  const { occurredAt, timeSource, source, actor } = metadata
  return { id, event: { type, data } as RecordedFact, metadata: { occurredAt, timeSource, source, actor } }
}

/** Generates facts in recording order, split into batches that are each appended together. */
const factBatches = fc
  .tuple(arbitraryFacts(), fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 14, maxLength: 14 }))
  .chain(([facts, sizes]) => fc.tuple(fc.shuffledSubarray(facts, { minLength: facts.length, maxLength: facts.length }), fc.constant(sizes)))
  .map(([facts, sizes]) => {
    const batches: RecordedFact[][] = []
    for (let start = 0; start < facts.length; start += batches.at(-1)!.length) {
      batches.push(facts.slice(start, start + sizes[batches.length]!))
    }
    return batches
  })

describe('assigning broadcast numbers to new events', () => {
  it('takes all previously stored events into account, for any event order and batch size', async () => {
    await fc.assert(
      fc.property(factBatches, (batches) => {
        let state: RoomState = initialRoomState
        const knownFacts: RecordedFact[] = []
        for (const batch of batches) {
          const lifeNumbers = assignLifeNumbers(state, batch.map(toUncommittedEvent))
          knownFacts.push(...batch)
          const timeline = buildRoomTimeline(knownFacts, summarizeFact)
          const expected = batch.map((batchFact) => timeline.find(({ fact }) => fact === batchFact)!.life)
          expect(lifeNumbers).toEqual(expected)
          state = evolveRoom(state, batch)
        }
      }),
      runs,
    )
  })

  it('returns 0 for a reconciliation check of a room that never existed', () => {
    expect(assignLifeNumbers(initialRoomState, [toUncommittedEvent(observed(false).at(0))])).toEqual([0])
  })

  it('uses the number of the last broadcast when a reconciliation check finds that the room is gone', () => {
    const state = evolveRoom(initialRoomState, [created('anna').at(0), destroyed().at(10), created('ben').at(20)])
    expect(assignLifeNumbers(state, [toUncommittedEvent(destroyed(null).at(30)), toUncommittedEvent(observed(false).at(30))])).toEqual([
      2, 2,
    ])
  })

  it('returns undefined for command requests and vendor responses', () => {
    const metadata = { timeSource: 'received', source: 'command', actor: { kind: 'apiClient', id: 'dashboard' } } as const
    const state = evolveRoom(initialRoomState, [created('anna').at(0)])
    const events: UncommittedRoomEvent[] = [
      {
        id: 'a',
        event: { type: 'RoomDestructionRequested', data: { operationId: 'o', roomId: 'r', parameters: {}, requestedBy } },
        metadata,
      },
      { id: 'b', event: { type: 'RequestAccepted', data: { operationId: 'o', vendor: { errorCode: 0 } } }, metadata },
    ]
    expect(assignLifeNumbers(state, events)).toEqual([undefined, undefined])
  })
})
