import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { getRoomStateAsOf, decideObservation, foldRoom, isOperationContradicted, isFact, type Fact } from '../../src/index.js'
import {
  observedMissing,
  destroyedWithLastInfo,
  recordedCheck,
  acceptedOperationEvents,
  foldOperation,
  defaultParameters,
  rejectedAsNotDone,
  toObservation,
  type RequestType,
} from '../support/operation-fixtures.js'
import { append, at, created, fact, observed, getOperation, ownerChanged, updated } from '../support/fixtures.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

describe('confirming or rejecting randomly generated operations', () => {
  const info = fc.record({ roomName: fc.constantFrom('a', 'b'), category: fc.constantFrom([1], [2]) }, { requiredKeys: [] })
  const owner = fc.constantFrom('anna', 'ben', 'eva')
  const callbackFact: fc.Arbitrary<Fact> = fc.oneof(
    fc.tuple(owner, info).map(([account, attributes]) => created(account, attributes)),
    info.map((attributes) => updated(attributes)),
    fc.tuple(owner, owner).map(([from, to]) => ownerChanged(from, to)),
    fc.tuple(owner, info).map(([lastOwner, attributes]) => destroyedWithLastInfo({ owner: lastOwner, ...attributes })),
  )
  const checkResult: fc.Arbitrary<Fact> = fc.oneof(
    fc.constant(observedMissing),
    fc.tuple(owner, info).map(([account, attributes]) => observed(true, account, attributes)),
  )
  const kinds = fc.constantFrom(...(Object.keys(defaultParameters) as RequestType[]))
  const facts = fc.array(fc.tuple(callbackFact, fc.integer({ min: 0, max: 50_000 })), { maxLength: 4 })

  it('rejects an operation that a reconciliation check contradicts, unless a later event proves that it succeeded', async () => {
    await fc.assert(
      fc.property(kinds, facts, checkResult, (kind, otherFacts, observation) => {
        const events = [
          ...acceptedOperationEvents(kind),
          ...otherFacts.map(([reportedFact, ms]) => fact(reportedFact, ms, { recordedAt: at(ms + 20_000) })),
          recordedCheck(observation),
        ]
        const operation = foldOperation(events)
        const baseline = foldOperation([...acceptedOperationEvents(kind), recordedCheck(observation)])
        const mayBeProven = baseline.status === 'rejected' && otherFacts.some(([, ms]) => ms > 10_000)
        const hasUnverifiedFields = (operation.confirmation?.unverified ?? []).length > 0
        expect(operation.status === baseline.status || (mayBeProven && hasUnverifiedFields)).toBe(true)
        expect(operation.status === 'rejected').toBe(operation.confirmation === null)
        for (const knownEvents of [events, events.slice(0, -1), [...events.slice(0, -1), rejectedAsNotDone()]]) {
          const state = foldRoom(knownEvents)
          expect(getRoomStateAsOf(state, { knownAt: at(10_000_000) }).state.operations).toEqual(state.operations)
        }
      }),
      { numRuns: scaleCaseCount(1000) },
    )
  })

  it('resolves an operation the same way regardless of the order in which events arrive', async () => {
    await fc.assert(
      fc.property(
        kinds,
        facts.chain((generatedFacts) =>
          fc.tuple(fc.constant(generatedFacts), fc.shuffledSubarray(generatedFacts, { minLength: generatedFacts.length })),
        ),
        checkResult,
        (kind, [otherFacts, shuffledFacts], observation) => {
          const getOutcome = (orderedFacts: typeof otherFacts) => {
            const { status, confirmation } = foldOperation([
              ...acceptedOperationEvents(kind),
              ...orderedFacts.map(([reportedFact, ms]) => fact(reportedFact, ms)),
              recordedCheck(observation),
            ])
            return [status, confirmation?.unverified]
          }
          expect(getOutcome(shuffledFacts)).toEqual(getOutcome(otherFacts))
        },
      ),
      { numRuns: scaleCaseCount(500) },
    )
  })

  it('confirms an operation when reconciliation does not contradict it', async () => {
    await fc.assert(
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
