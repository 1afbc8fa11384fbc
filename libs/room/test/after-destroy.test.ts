import { describe, expect, it } from 'vitest'
import { needsReconciliation, type Fact, type RecordedFact } from '../src/index.js'
import { at, created, destroyed, fact, observed, ownerChanged, updated } from './fixtures.js'
import { given, decideCheck } from './given-when-then.js'

/** Facts as [event, when it happened], recorded in the order in which they stand. */
const recorded = (...facts: [Fact, number][]): RecordedFact[] =>
  facts.map(([event, ms], i) => fact(event, ms, { recordedAt: at(10_000 + i) }))

const start: [Fact, number] = [created('anna'), 0]
const end: [Fact, number] = [destroyed(), 1000]
const after: [Fact, number] = [ownerChanged('anna', 'ben'), 2000]

describe('a change after the end of a room', () => {
  it.each<[string, [Fact, number][], boolean]>([
    ['nothing after its end', [start, end], false],
    ['a newer fact', [start, end, after], true],
    ['a newer fact, which came before the destroy did', [start, after, end], true],
    ['an older fact that comes late', [start, end, [updated({ roomName: 'a' }), 500]], false],
    ['its end twice', [start, end, [destroyed('DestroyBySystem'), 1500]], false],
    ['a newer fact between two reports of its end', [start, end, after, [destroyed('DestroyBySystem'), 3000]], true],
    ['a newer fact, and a look that found nothing', [start, end, after, [observed(false), 3000]], false],
    ['a look that found nothing, and a newer fact after it', [start, end, [observed(false), 1500], after], true],
    ['a look that found it', [start, end, after, [observed(true, 'ben'), 3000]], false],
    ['a create that explains it', [start, end, after, [created('ben'), 1500]], false],
    ['a newer fact of a life before', [start, end, after, [created('eva'), 5000], [destroyed(), 6000]], false],
    ['no end at all', [start, after], false],
    ['nothing at all', [], false],
  ])('given %s, then the vendor must be asked only where that explains nothing', (_, facts, expected) => {
    expect(needsReconciliation(given(...recorded(...facts)).state)).toBe(expected)
  })

  it('given such a room, when the vendor is asked and has none, then the look is recorded, once, and it is explained', () => {
    const before = given(...recorded(start, end, after))
    const room = before.when(decideCheck({ exists: false })).records(observed(false))
    expect(needsReconciliation(room.state)).toBe(false)
    expect(room.state.life).toEqual({ ...before.state.life, destroyedBy: expect.any(Array) })
    room.when(decideCheck({ exists: false }, 950_000)).records()
  })
})
