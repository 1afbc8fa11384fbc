import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { getRoomStateAsOf, decideObservation, foldRoom, isContradicted, isFact, type Fact } from '../src/index.js'
import {
  observedMissing,
  destroyedWithLastInfo,
  recordedCheck,
  acceptedOperationEvents,
  foldOperation,
  defaultParameters,
  rejectedBy,
  toObservation,
  type RequestType,
} from './operation-fixtures.js'
import { append, at, created, fact, observed, getOperation, ownerChanged, updated } from './fixtures.js'
import { casesOf } from '../../../test/support/random-cases.js'

describe('operations of any kind, whatever is reported and seen', () => {
  const info = fc.record({ roomName: fc.constantFrom('a', 'b'), category: fc.constantFrom([1], [2]) }, { requiredKeys: [] })
  const owner = fc.constantFrom('anna', 'ben', 'eva')
  const told: fc.Arbitrary<Fact> = fc.oneof(
    fc.tuple(owner, info).map(([by, said]) => created(by, said)),
    info.map((said) => updated(said)),
    fc.tuple(owner, owner).map(([from, to]) => ownerChanged(from, to)),
    fc.tuple(owner, info).map(([last, said]) => destroyedWithLastInfo({ owner: last, ...said })),
  )
  const seen: fc.Arbitrary<Fact> = fc.oneof(
    fc.constant(observedMissing),
    fc.tuple(owner, info).map(([by, said]) => observed(true, by, said)),
  )
  const kinds = fc.constantFrom(...(Object.keys(defaultParameters) as RequestType[]))
  const facts = fc.array(fc.tuple(told, fc.integer({ min: 0, max: 50_000 })), { maxLength: 4 })

  it('then no look confirms what it contradicts, unless a fact since the request is there to show it; and looking back says the same', () => {
    fc.assert(
      fc.property(kinds, facts, seen, (kind, others, shown) => {
        const events = [
          ...acceptedOperationEvents(kind),
          ...others.map(([one, ms]) => fact(one, ms, { recordedAt: at(ms + 20_000) })),
          recordedCheck(shown),
        ]
        const operation = foldOperation(events)
        const bare = foldOperation([...acceptedOperationEvents(kind), recordedCheck(shown)])
        const mayBeProven = bare.status === 'rejected' && others.some(([, ms]) => ms > 10_000)
        const namesWhatIsUnverified = (operation.confirmation?.unverified ?? []).length > 0
        expect(operation.status === bare.status || (mayBeProven && namesWhatIsUnverified)).toBe(true)
        expect(operation.status === 'rejected').toBe(operation.confirmation === null)
        for (const known of [events, events.slice(0, -1), [...events.slice(0, -1), rejectedBy()]]) {
          const state = foldRoom(known)
          expect(getRoomStateAsOf(state, { knownAt: at(10_000_000) }).state.operations).toEqual(state.operations)
        }
      }),
      { numRuns: casesOf(1000) },
    )
  })

  it('then the order in which facts are told makes no difference', () => {
    fc.assert(
      fc.property(
        kinds,
        facts.chain((drawn) => fc.tuple(fc.constant(drawn), fc.shuffledSubarray(drawn, { minLength: drawn.length }))),
        seen,
        (kind, [others, again], shown) => {
          const end = (order: typeof others) => {
            const { status, confirmation } = foldOperation([
              ...acceptedOperationEvents(kind),
              ...order.map(([one, ms]) => fact(one, ms)),
              recordedCheck(shown),
            ])
            return [status, confirmation?.unverified]
          }
          expect(end(again)).toEqual(end(others))
        },
      ),
      { numRuns: casesOf(500) },
    )
  })

  it('then what is decided on a look that contradicts nothing is read as confirmed', () => {
    fc.assert(
      fc.property(kinds, seen, (kind, shown) => {
        const state = foldRoom(acceptedOperationEvents(kind))
        const observation = { ...toObservation(shown), operationId: 'op' }
        fc.pre(!isContradicted(getOperation(state, 'op'), observation, state.operations))
        const after = append(state, decideObservation(state, observation), 61_000)
        expect(getOperation(after, 'op').status).toBe('confirmed')
        expect(after.facts.every(isFact)).toBe(true)
      }),
    )
  })
})
