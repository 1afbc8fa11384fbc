import { describe, expect, it } from 'vitest'
import { readHistory, type RecordedFact } from '../src/index.js'
import {
  adminsChanged,
  at,
  created,
  destroyed,
  fact,
  historyFact,
  metadataDeleted,
  metadataSet,
  observed,
  ownerChanged,
  updated,
} from './fixtures.js'

/** Facts in the order of their recording. */
const historyOf = (...facts: RecordedFact[]) =>
  readHistory(facts.map((one, revision) => historyFact({ ...one, revision, id: `e${revision}` })))
const change = (field: string, before: unknown, after: unknown, applied = true) => ({ field, before, after, applied })
const changesIn = (facts: readonly RecordedFact[]) => historyOf(...facts).map(({ changes }) => changes)
const named = (roomName: string, ms: number) => updated({ roomName }).at(ms)
const given = (from: string, to: string, ms: number) => ownerChanged(from, to).at(ms)

describe('what a fact changed', () => {
  it('given a create, then it sets owner and info', () => {
    expect(changesIn([created('ann', { roomName: 'A', category: [1, 2] }).at(1)])).toEqual([
      [change('owner', null, 'ann'), change('roomName', null, 'A'), change('category', null, [1, 2])],
    ])
  })

  it('given fields as sent, then only what really differs is listed', () => {
    const again = updated({ roomName: 'A', category: [1, 2], notice: 'n' }).at(2)
    expect(changesIn([created('ann', { roomName: 'A', category: [1, 2] }).at(1), again])[1]).toEqual([change('notice', null, 'n')])
  })

  it('given metadata, then it is listed key by key; null after a delete, and nothing where there was none', () => {
    const facts = [
      created('ann').at(1),
      metadataSet({ a: '1', b: '2' }).at(2),
      metadataSet({ a: '3' }).at(3),
      metadataDeleted('a', 'x').at(4),
    ]
    expect(changesIn(facts).slice(1)).toEqual([
      [change('metadata.a', null, '1'), change('metadata.b', null, '2')],
      [change('metadata.a', '1', '3')],
      [change('metadata.a', '3', null)],
    ])
  })

  it('given admins, then the sorted lists before and after; each has a time of its own', () => {
    const facts = [
      created('ann').at(1),
      adminsChanged('delete', 'bob').at(9),
      adminsChanged('add', 'bob', 'cid').at(5),
      adminsChanged('add', 'bob').at(4),
    ]
    expect(changesIn(facts).slice(1)).toEqual([
      [change('admins', ['bob', 'cid'], ['cid'])],
      [change('admins', ['bob'], ['bob', 'cid'])],
      [change('admins', null, ['bob'], false)],
    ])
  })

  it("given a destroy's last words, then they count, the owner's too", () => {
    const last = fact(
      { type: 'RoomDestroyed', data: { roomId: 'r', cause: 'X', lastInfo: { roomName: 'B', owner: 'eve', viewCount: 7 } } },
      5,
    )
    const [, destroy] = historyOf(created('ann', { roomName: 'A' }).at(1), last)
    expect(destroy).toMatchObject({ afterDestroy: false })
    expect(destroy!.changes).toEqual([change('owner', 'ann', 'eve'), change('roomName', 'A', 'B')])
  })
})

describe('facts that come late', () => {
  it('given a change of a field that a newer fact holds, then it was not applied, and what was before it is not said', () => {
    const [, , late] = historyOf(created('ann', { roomName: 'A' }).at(1), named('C', 9), named('B', 5))
    expect(late).toMatchObject({ late: true, changes: [change('roomName', null, 'B', false)] })
  })

  it('given a value that was only repeated, then a late one of before the repetition was not applied', () => {
    expect(changesIn([created('ann', { roomName: 'A' }).at(1), named('A', 10), named('B', 5)])[2]).toEqual([
      change('roomName', null, 'B', false),
    ])
  })

  it('given a late change, then the one after it says what was before it as it is known now', () => {
    const facts = [created('ann').at(1), given('bob', 'cid', 9), given('ann', 'bob', 5)]
    expect(changesIn(facts).slice(1)).toEqual([[change('owner', 'bob', 'cid')], [change('owner', null, 'bob', false)]])
    expect(readHistory(facts.slice(0, 2).map(historyFact))[1]!.changes).toEqual([change('owner', 'ann', 'cid')])
  })

  it.each([
    [
      'a change in the life before the late create',
      [given('x', 'ann', 1000), given('bob', 'zoe', 5000), created('cid').at(4000), given('ann', 'bob', 2000)],
      { life: 1, before: 'ann', applied: true },
    ],
    [
      'one that a newer fact of that life was recorded before',
      [given('ann', 'bob', 2000), given('bob', 'zoe', 5000), created('cid').at(4000), given('x', 'ann', 1000)],
      { life: 1, before: null, applied: false },
    ],
  ])('given %s, then life, before and applied are right', (_, facts, { life, ...expected }) => {
    const last = historyOf(...facts).at(-1)!
    expect(last.life).toBe(life)
    expect(last.changes).toMatchObject([expected])
  })

  it('given any number of lives, then a late change stands under its own', () => {
    const lives = Array.from({ length: 7 }, (_, n) => [created(`owner-${n}`).at(n * 100), destroyed().at(n * 100 + 50)]).flat()
    for (const n of [0, 3, 6]) {
      const last = historyOf(...lives, given(`owner-${n}`, 'late', n * 100 + 20)).at(-1)!
      expect(last).toMatchObject({ life: n + 1, late: true, afterDestroy: false, changes: [change('owner', `owner-${n}`, 'late')] })
    }
  })

  it('given facts after the end, then they changed nothing; a look that finds the room there begins a life', () => {
    const entries = historyOf(created('ann').at(1), destroyed().at(5), named('B', 9), observed(true, 'bob').at(12), observed(false).at(13))
    expect(entries.map(({ life, afterDestroy, changes }) => [life, afterDestroy, changes])).toMatchObject([
      [1, false, [change('owner', null, 'ann')]],
      [1, false, []],
      [1, true, [change('roomName', null, 'B', false)]],
      [2, false, [change('owner', null, 'bob')]],
      [2, false, []],
    ])
  })
})

describe('times in the history', () => {
  it('given a create known to the second that goes behind a destroy of that second, then it has the time of that destroy', () => {
    const again = created('bob').at(5000, { timeSource: 'createTime' })
    const [, , entry] = historyOf(created('ann').at(0), destroyed().at(5300), again)
    expect(entry).toMatchObject({ life: 2, occurredAt: at(5300) })
  })

  it('given two such creates, then each goes behind a destroy of its own, or both behind the one there is', () => {
    const creates = ['bob', 'cid'].map((owner) => created(owner).at(5000, { timeSource: 'createTime' }))
    const shown = (...facts: RecordedFact[]) => historyOf(...facts).map(({ life, occurredAt }) => [life, occurredAt])
    const [first, second] = [destroyed().at(5300), destroyed().at(5600)]
    expect(shown(created('ann').at(0), first, ...creates)).toEqual([
      [1, at(0)],
      [1, at(5300)],
      [2, at(5300)],
      [3, at(5300)],
    ])
    expect(shown(created('ann').at(0), first, second, ...creates)).toEqual([
      [1, at(0)],
      [1, at(5300)],
      [2, at(5600)],
      [2, at(5300)],
      [3, at(5600)],
    ])
  })

  it('given a time that cannot be, then the fact counts from its recording, and what was claimed is shown', () => {
    const wrong = fact(given('ann', 'bob', 0), 7, { occurredAt: '1970-01-21T18:51:46.202Z', recordedAt: at(7) })
    expect(historyOf(created('ann').at(0), wrong)[1]).toMatchObject({
      occurredAt: at(7),
      timeSource: 'received',
      claimedAt: '1970-01-21T18:51:46.202Z',
      life: 1,
    })
  })
})
