import { describe, expect, it } from 'vitest'
import { needsReconciliation, type Fact, type RecordedFact } from '../src/index.js'
import { at, created, destroyed, fact, observed, ownerChanged, updated } from './fixtures.js'
import { given, decideCheck } from './given-when-then.js'

/** Records facts in the given order. Each entry is a fact and its event time in milliseconds. */
const recorded = (...facts: [Fact, number][]): RecordedFact[] =>
  facts.map(([event, ms], i) => fact(event, ms, { recordedAt: at(10_000 + i) }))

const start: [Fact, number] = [created('anna'), 0]
const end: [Fact, number] = [destroyed(), 1000]
const after: [Fact, number] = [ownerChanged('anna', 'ben'), 2000]

describe("the check for changes after a room's destruction", () => {
  it.each<[string, [Fact, number][], boolean]>([
    ['no events after its destruction', [start, end], false],
    ['a change after its destruction', [start, end, after], true],
    ['a change that occurred after its destruction but arrived first', [start, after, end], true],
    ['a late change from before its destruction', [start, end, [updated({ roomName: 'a' }), 500]], false],
    ['a repeated destroy callback', [start, end, [destroyed('DestroyBySystem'), 1500]], false],
    ['a change between two destroy callbacks', [start, end, after, [destroyed('DestroyBySystem'), 3000]], true],
    ['a change after its destruction, then a check that found no room', [start, end, after, [observed(false), 3000]], false],
    ['a check that found no room, then a newer change', [start, end, [observed(false), 1500], after], true],
    ['a later check that found the room', [start, end, after, [observed(true, 'ben'), 3000]], false],
    ['a create callback that explains the later change', [start, end, after, [created('ben'), 1500]], false],
    ['a change after an earlier broadcast ended', [start, end, after, [created('eva'), 5000], [destroyed(), 6000]], false],
    ['no destroy callback', [start, after], false],
    ['no events', [], false],
  ])('decides whether reconciliation is needed for a room with %s', (_, facts, expected) => {
    expect(needsReconciliation(given(...recorded(...facts)).state)).toBe(expected)
  })

  it('no longer requires reconciliation once the vendor confirms that the room does not exist', () => {
    const before = given(...recorded(start, end, after))
    const room = before.when(decideCheck({ exists: false })).records(observed(false))
    expect(needsReconciliation(room.state)).toBe(false)
    expect(room.state.life).toEqual({ ...before.state.life, destroyedBy: expect.any(Array) })
    room.when(decideCheck({ exists: false }, 950_000)).records()
  })
})
