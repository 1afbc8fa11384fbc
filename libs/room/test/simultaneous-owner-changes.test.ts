import { describe, expect, it } from 'vitest'
import { readOwnerTrail, type Fact } from '../src/index.js'
import { created, destroyed, fact, ownerChanged, trailEntry } from './fixtures.js'

const permutations = <T>(items: readonly T[]): T[][] =>
  items.length < 2 ? [[...items]] : items.flatMap((item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]))

/** The trail of each order that their ids can give to changes of one millisecond. */
const trailsOf = ({ before = [], tied, after = [] }: Record<'before' | 'after', Fact[]> & { tied: Fact[] }) =>
  permutations(tied.map((_, index) => index)).map((places) => {
    const facts = [
      ...before.map((event) => fact(event, 0)),
      ...tied.map((event, index) => fact(event, 10, {}, { revision: 50 + index, id: `tied-${places[index]}` })),
      ...after.map((event) => fact(event, 20, {}, { revision: 90 })),
    ]
    const { items, gaps } = readOwnerTrail(facts.map(trailEntry))
    return { owners: items.map(({ to }) => to).join(' '), gaps: gaps.length }
  })

const [none, ann]: [Fact[], Fact[]] = [[], [created('ann')]]
const goodbye = (owner: string): Fact => ({ type: 'RoomDestroyed', data: { ...destroyed().data, lastInfo: { owner } } }) as Fact

describe('owner changes of one millisecond', () => {
  it.each<[string, { before: Fact[]; tied: Fact[]; after: Fact[] }, string, number]>([
    ['two that follow', { before: ann, tied: [ownerChanged('ann', 'bob'), ownerChanged('bob', 'cid')], after: none }, 'ann bob cid', 0],
    [
      'one without the owner before',
      { before: ann, tied: [ownerChanged(undefined, 'bob'), ownerChanged('bob', 'cid')], after: none },
      'ann bob cid',
      0,
    ],
    [
      'there and back, and on',
      { before: ann, tied: [ownerChanged('ann', 'bob'), ownerChanged('bob', 'ann'), ownerChanged('ann', 'cid')], after: none },
      'ann bob ann cid',
      0,
    ],
    [
      'a beginning that only the next change tells',
      { before: none, tied: [ownerChanged('ann', 'bob'), ownerChanged('bob', 'ann')], after: [ownerChanged('bob', 'cid')] },
      'bob ann bob cid',
      0,
    ],
    [
      'an end that only the last words tell',
      { before: ann, tied: [ownerChanged('ann', 'bob'), ownerChanged('ann', 'cid')], after: [goodbye('bob')] },
      'ann cid ann bob',
      1,
    ],
  ])('given %s, then they stand as they follow from each other, whatever their ids', (_, ledger, owners, gaps) => {
    expect(new Set(trailsOf(ledger).map((trail) => JSON.stringify(trail)))).toEqual(new Set([JSON.stringify({ owners, gaps })]))
  })

  it('given a create that names no owner, then changes after it do not follow from an owner of the life before', () => {
    const unnamed = { type: 'RoomCreated', data: { roomId: 'r', info: {} } } as const
    const tied = [ownerChanged('dan', 'eve').at(10, {}, { id: 'a' }), ownerChanged('ann', 'bob').at(10, {}, { id: 'b' })]
    const { items } = readOwnerTrail([created('ann').at(0), fact(unnamed, 5), ...tied].map(trailEntry))
    expect(items.filter(({ life }) => life === 2).map(({ to }) => to)).toEqual(['dan', 'eve', 'ann', 'bob'])
  })

  it('given a create that waits for the end of the life, then the last words of that life still tell who came last', () => {
    const ended = fact(goodbye('ann'), 1500)
    const waiting = created('zoe').at(1000, { timeSource: 'createTime' })
    for (const ids of [
      ['a', 'b'],
      ['b', 'a'],
    ] as const) {
      const tied = ['ann', 'bob'].map((to, index) => ownerChanged(undefined, to).at(10, {}, { id: ids[index]! }))
      const { items, gaps } = readOwnerTrail([created('dan').at(0), ...tied, waiting, ended].map(trailEntry))
      expect([items.map(({ to }) => to), gaps]).toEqual([['dan', 'bob', 'ann', 'zoe'], []])
    }
  })
})
