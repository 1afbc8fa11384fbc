import { describe, expect, it } from 'vitest'
import { needsReconciliation, type Fact, type RecordedFact } from '../../src/index.js'
import { at, created, destroyed, fact, observed, ownerChanged, updated } from '../support/fixtures.js'
import { given, decideCheck } from '../support/given-when-then.js'

/** Records facts in the given order. Each entry is a fact and its event time in milliseconds. */
const recordInOrder = (...facts: [Fact, number][]): RecordedFact[] =>
  facts.map(([event, ms], i) => fact(event, ms, { recordedAt: at(10_000 + i) }))

const creation: [Fact, number] = [created('anna'), 0]
const destruction: [Fact, number] = [destroyed(), 1000]
const changeAfterDestroy: [Fact, number] = [ownerChanged('anna', 'ben'), 2000]

describe("the check for changes after a room's destruction", () => {
  it.each<[string, [Fact, number][], boolean]>([
    ['no events after its destruction', [creation, destruction], false],
    ['a change after its destruction', [creation, destruction, changeAfterDestroy], true],
    ['a change that occurred after its destruction but arrived first', [creation, changeAfterDestroy, destruction], true],
    ['a late change from before its destruction', [creation, destruction, [updated({ roomName: 'a' }), 500]], false],
    ['a repeated destroy callback', [creation, destruction, [destroyed('DestroyBySystem'), 1500]], false],
    ['a change between two destroy callbacks', [creation, destruction, changeAfterDestroy, [destroyed('DestroyBySystem'), 3000]], true],
    [
      'a change after its destruction, then a check that found no room',
      [creation, destruction, changeAfterDestroy, [observed(false), 3000]],
      false,
    ],
    ['a check that found no room, then a newer change', [creation, destruction, [observed(false), 1500], changeAfterDestroy], true],
    ['a later check that found the room', [creation, destruction, changeAfterDestroy, [observed(true, 'ben'), 3000]], false],
    ['a create callback that explains the later change', [creation, destruction, changeAfterDestroy, [created('ben'), 1500]], false],
    [
      'a change after an earlier broadcast ended',
      [creation, destruction, changeAfterDestroy, [created('eva'), 5000], [destroyed(), 6000]],
      false,
    ],
    ['no destroy callback', [creation, changeAfterDestroy], false],
    ['no events', [], false],
  ])('decides whether reconciliation is needed for a room with %s', (_, facts, expected) => {
    expect(needsReconciliation(given(...recordInOrder(...facts)).state)).toBe(expected)
  })

  it('no longer requires reconciliation once the vendor confirms that the room does not exist', () => {
    const before = given(...recordInOrder(creation, destruction, changeAfterDestroy))
    const room = before.when(decideCheck({ exists: false })).records(observed(false))
    expect(needsReconciliation(room.state)).toBe(false)
    expect(room.state.life).toEqual({ ...before.state.life, destroyedBy: expect.any(Array) })
    room.when(decideCheck({ exists: false }, 950_000)).records()
  })
})
