import { describe, expect, it } from 'vitest'
import { readOwnerTrail, type Fact } from '../../src/index.js'
import { created, destroyed, fact, ownerChanged, trailEntry } from '../support/fixtures.js'

const permutations = <T>(items: readonly T[]): T[][] =>
  items.length < 2 ? [[...items]] : items.flatMap((item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]))

/** Builds the owner trail for every possible ID order of the simultaneous changes. */
const buildTrails = ({ before = [], tied, after = [] }: Record<'before' | 'after', Fact[]> & { tied: Fact[] }) =>
  permutations(tied.map((_, index) => index)).map((idOrder) => {
    const facts = [
      ...before.map((event) => fact(event, 0)),
      ...tied.map((event, index) => fact(event, 10, {}, { revision: 50 + index, id: `tied-${idOrder[index]}` })),
      ...after.map((event) => fact(event, 20, {}, { revision: 90 })),
    ]
    const { items, gaps } = readOwnerTrail(facts.map(trailEntry))
    return { owners: items.map(({ to }) => to).join(' '), gaps: gaps.length }
  })

const [noFacts, createdByAnn]: [Fact[], Fact[]] = [[], [created('ann')]]
const destroyWithLastOwner = (owner: string): Fact =>
  ({ type: 'RoomDestroyed', data: { ...destroyed().data, lastInfo: { owner } } }) as Fact

describe('owner changes in the same millisecond', () => {
  it.each<[string, { before: Fact[]; tied: Fact[]; after: Fact[] }, string, number]>([
    [
      'two consecutive changes',
      { before: createdByAnn, tied: [ownerChanged('ann', 'bob'), ownerChanged('bob', 'cid')], after: noFacts },
      'ann bob cid',
      0,
    ],
    [
      'a change without a previous owner',
      { before: createdByAnn, tied: [ownerChanged(undefined, 'bob'), ownerChanged('bob', 'cid')], after: noFacts },
      'ann bob cid',
      0,
    ],
    [
      'a change, its reversal, and another change',
      { before: createdByAnn, tied: [ownerChanged('ann', 'bob'), ownerChanged('bob', 'ann'), ownerChanged('ann', 'cid')], after: noFacts },
      'ann bob ann cid',
      0,
    ],
    [
      'changes whose order only the next change reveals',
      { before: noFacts, tied: [ownerChanged('ann', 'bob'), ownerChanged('bob', 'ann')], after: [ownerChanged('bob', 'cid')] },
      'bob ann bob cid',
      0,
    ],
    [
      'changes whose order only the destroy callback reveals',
      { before: createdByAnn, tied: [ownerChanged('ann', 'bob'), ownerChanged('ann', 'cid')], after: [destroyWithLastOwner('bob')] },
      'ann cid ann bob',
      1,
    ],
  ])('are ordered by their previous and new owners rather than by event ID (%s)', (_, ledger, owners, gaps) => {
    expect(new Set(buildTrails(ledger).map((trail) => JSON.stringify(trail)))).toEqual(new Set([JSON.stringify({ owners, gaps })]))
  })

  it('are ordered independently of who owned the previous broadcast', () => {
    const createWithoutOwner = { type: 'RoomCreated', data: { roomId: 'r', info: {} } } as const
    const tied = [ownerChanged('dan', 'eve').at(10, {}, { id: 'a' }), ownerChanged('ann', 'bob').at(10, {}, { id: 'b' })]
    const { items } = readOwnerTrail([created('ann').at(0), fact(createWithoutOwner, 5), ...tied].map(trailEntry))
    expect(items.filter(({ life }) => life === 2).map(({ to }) => to)).toEqual(['dan', 'eve', 'ann', 'bob'])
  })

  it('are ordered so that the last owner matches the destroy callback, even if the room is re-created immediately', () => {
    const destruction = fact(destroyWithLastOwner('ann'), 1500)
    const recreation = created('zoe').at(1000, { timeSource: 'createTime' })
    for (const ids of [
      ['a', 'b'],
      ['b', 'a'],
    ] as const) {
      const tied = ['ann', 'bob'].map((to, index) => ownerChanged(undefined, to).at(10, {}, { id: ids[index]! }))
      const { items, gaps } = readOwnerTrail([created('dan').at(0), ...tied, recreation, destruction].map(trailEntry))
      expect([items.map(({ to }) => to), gaps]).toEqual([['dan', 'bob', 'ann', 'zoe'], []])
    }
  })
})
