import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { getRoomStateAsOf, decideObservation, foldRoom, isOperationContradicted, isFact, type Fact } from '../src/index.js'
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

describe('confirming or rejecting randomly generated operations', () => {
  const info = fc.record({ roomName: fc.constantFrom('a', 'b'), category: fc.constantFrom([1], [2]) }, { requiredKeys: [] })
  const owner = fc.constantFrom('anna', 'ben', 'eva')
  const callbackFact: fc.Arbitrary<Fact> = fc.oneof(
    fc.tuple(owner, info).map(([by, attributes]) => created(by, attributes)),
    info.map((attributes) => updated(attributes)),
    fc.tuple(owner, owner).map(([from, to]) => ownerChanged(from, to)),
    fc.tuple(owner, info).map(([last, attributes]) => destroyedWithLastInfo({ owner: last, ...attributes })),
  )
  const checkResult: fc.Arbitrary<Fact> = fc.oneof(
    fc.constant(observedMissing),
    fc.tuple(owner, info).map(([by, attributes]) => observed(true, by, attributes)),
  )
  const kinds = fc.constantFrom(...(Object.keys(defaultParameters) as RequestType[]))
  const facts = fc.array(fc.tuple(callbackFact, fc.integer({ min: 0, max: 50_000 })), { maxLength: 4 })

  it('rejects an operation that a reconciliation check contradicts, unless a later event proves that it succeeded', () => {
    fc.assert(
      fc.property(kinds, facts, checkResult, (kind, others, observation) => {
        const events = [
          ...acceptedOperationEvents(kind),
          ...others.map(([reported, ms]) => fact(reported, ms, { recordedAt: at(ms + 20_000) })),
          recordedCheck(observation),
        ]
        const operation = foldOperation(events)
        const bare = foldOperation([...acceptedOperationEvents(kind), recordedCheck(observation)])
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

  it('resolves an operation the same way regardless of the order in which events arrive', () => {
    fc.assert(
      fc.property(
        kinds,
        facts.chain((drawn) => fc.tuple(fc.constant(drawn), fc.shuffledSubarray(drawn, { minLength: drawn.length }))),
        checkResult,
        (kind, [others, again], observation) => {
          const end = (order: typeof others) => {
            const { status, confirmation } = foldOperation([
              ...acceptedOperationEvents(kind),
              ...order.map(([reported, ms]) => fact(reported, ms)),
              recordedCheck(observation),
            ])
            return [status, confirmation?.unverified]
          }
          expect(end(again)).toEqual(end(others))
        },
      ),
      { numRuns: casesOf(500) },
    )
  })

  it('confirms an operation when reconciliation does not contradict it', () => {
    fc.assert(
      fc.property(kinds, checkResult, (kind, checkFact) => {
        const state = foldRoom(acceptedOperationEvents(kind))
        const observation = { ...toObservation(checkFact), operationId: 'op' }
        fc.pre(!isOperationContradicted(getOperation(state, 'op'), observation, state.operations))
        const after = append(state, decideObservation(state, observation), 61_000)
        expect(getOperation(after, 'op').status).toBe('confirmed')
        expect(after.facts.every(isFact)).toBe(true)
      }),
    )
  })
})
