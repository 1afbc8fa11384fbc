import { describe, expect, it } from 'vitest'
import { readHistory, type RecordedFact } from '../../src/index.js'
import {
  adminsChanged,
  at,
  created,
  destroyed,
  fact,
  toHistoryEntry,
  metadataDeleted,
  metadataSet,
  observed,
  ownerChanged,
  updated,
} from '../support/fixtures.js'

/** Builds the history of facts that were recorded in the given order. */
const buildHistory = (...facts: RecordedFact[]) =>
  readHistory(facts.map((recordedFact, revision) => toHistoryEntry({ ...recordedFact, revision, id: `e${revision}` })))
const change = (field: string, before: unknown, after: unknown, applied = true) => ({ field, before, after, applied })
const listChanges = (facts: readonly RecordedFact[]) => buildHistory(...facts).map(({ changes }) => changes)
const renamed = (roomName: string, ms: number) => updated({ roomName }).at(ms)
const ownerChange = (from: string, to: string, ms: number) => ownerChanged(from, to).at(ms)

describe('the room history, when listing changes', () => {
  it('lists the initial owner and attributes when a room is created', () => {
    expect(listChanges([created('ann', { roomName: 'A', category: [1, 2] }).at(1)])).toEqual([
      [change('owner', null, 'ann'), change('roomName', null, 'A'), change('category', null, [1, 2])],
    ])
  })

  it('calls a previous null erased, unless it is a deleted metadata key', () => {
    const earlier = [created('ann', { roomName: null }).at(1), metadataSet({ topic: 'A' }).at(2), metadataDeleted('topic').at(3)]
    expect(listChanges([...earlier, metadataSet({ topic: 'B' }).at(4), renamed('New', 5)]).slice(-2)).toEqual([
      [change('metadata.topic', null, 'B')],
      [{ ...change('roomName', null, 'New'), beforeErased: true }],
    ])
  })

  it('lists only the fields whose value changed', () => {
    const update = updated({ roomName: 'A', category: [1, 2], notice: 'n' }).at(2)
    expect(listChanges([created('ann', { roomName: 'A', category: [1, 2] }).at(1), update])[1]).toEqual([change('notice', null, 'n')])
  })

  it('lists metadata by key, shows a deleted key as null, and ignores the deletion of a missing key', () => {
    const facts = [
      created('ann').at(1),
      metadataSet({ a: '1', b: '2' }).at(2),
      metadataSet({ a: '3' }).at(3),
      metadataDeleted('a', 'x').at(4),
    ]
    expect(listChanges(facts).slice(1)).toEqual([
      [change('metadata.a', null, '1'), change('metadata.b', null, '2')],
      [change('metadata.a', '1', '3')],
      [change('metadata.a', '3', null)],
    ])
  })

  it('shows administrators as a sorted list, and applies or ignores a late change separately for each account', () => {
    const facts = [
      created('ann').at(1),
      adminsChanged('delete', 'bob').at(9),
      adminsChanged('add', 'bob', 'cid').at(5),
      adminsChanged('add', 'bob').at(4),
    ]
    expect(listChanges(facts).slice(1)).toEqual([
      [change('admins', ['bob', 'cid'], ['cid'])],
      [change('admins', ['bob'], ['bob', 'cid'])],
      [change('admins', null, ['bob'], false)],
    ])
  })

  it('includes the final owner and attributes from the destroy callback', () => {
    const destruction = fact(
      { type: 'RoomDestroyed', data: { roomId: 'r', cause: 'X', lastInfo: { roomName: 'B', owner: 'eve', viewCount: 7 } } },
      5,
    )
    const [, destroy] = buildHistory(created('ann', { roomName: 'A' }).at(1), destruction)
    expect(destroy).toMatchObject({ afterDestroy: false })
    expect(destroy!.changes).toEqual([change('owner', 'ann', 'eve'), change('roomName', 'A', 'B')])
  })
})

describe('the room history, given late events', () => {
  it('marks a change as not applied, without a previous value, if a newer value was already recorded', () => {
    const [, , late] = buildHistory(created('ann', { roomName: 'A' }).at(1), renamed('C', 9), renamed('B', 5))
    expect(late).toMatchObject({ late: true, changes: [change('roomName', null, 'B', false)] })
  })

  it('does not apply a late change if a newer event has set the same field, even to its existing value', () => {
    expect(listChanges([created('ann', { roomName: 'A' }).at(1), renamed('A', 10), renamed('B', 5)])[2]).toEqual([
      change('roomName', null, 'B', false),
    ])
  })

  it('updates the `before` value of the next change when a late event is inserted', () => {
    const facts = [created('ann').at(1), ownerChange('bob', 'cid', 9), ownerChange('ann', 'bob', 5)]
    expect(listChanges(facts).slice(1)).toEqual([[change('owner', 'bob', 'cid')], [change('owner', null, 'bob', false)]])
    expect(readHistory(facts.slice(0, 2).map(toHistoryEntry))[1]!.changes).toEqual([change('owner', 'ann', 'cid')])
  })

  it.each([
    [
      'a change that precedes a late create callback',
      [ownerChange('x', 'ann', 1000), ownerChange('bob', 'zoe', 5000), created('cid').at(4000), ownerChange('ann', 'bob', 2000)],
      { life: 1, before: 'ann', applied: true },
    ],
    [
      'a change recorded after a newer event of the same broadcast',
      [ownerChange('ann', 'bob', 2000), ownerChange('bob', 'zoe', 5000), created('cid').at(4000), ownerChange('x', 'ann', 1000)],
      { life: 1, before: null, applied: false },
    ],
  ])('computes the `life`, `before`, and `applied` fields for %s', (_, facts, { life, ...expected }) => {
    const last = buildHistory(...facts).at(-1)!
    expect(last.life).toBe(life)
    expect(last.changes).toMatchObject([expected])
  })

  it('assigns a late change to the correct broadcast, no matter how often the room was re-created', () => {
    const lives = Array.from({ length: 7 }, (_, n) => [created(`owner-${n}`).at(n * 100), destroyed().at(n * 100 + 50)]).flat()
    for (const n of [0, 3, 6]) {
      const last = buildHistory(...lives, ownerChange(`owner-${n}`, 'late', n * 100 + 20)).at(-1)!
      expect(last).toMatchObject({ life: n + 1, late: true, afterDestroy: false, changes: [change('owner', `owner-${n}`, 'late')] })
    }
  })

  it('ignores changes to a destroyed room, and starts a new broadcast when reconciliation finds the room', () => {
    const entries = buildHistory(
      created('ann').at(1),
      destroyed().at(5),
      renamed('B', 9),
      observed(true, 'bob').at(12),
      observed(false).at(13),
    )
    expect(entries.map(({ life, afterDestroy, changes }) => [life, afterDestroy, changes])).toMatchObject([
      [1, false, [change('owner', null, 'ann')]],
      [1, false, []],
      [1, true, [change('roomName', null, 'B', false)]],
      [2, false, [change('owner', null, 'bob')]],
      [2, false, []],
    ])
  })
})

describe('the room history, when determining event times', () => {
  it('uses the destruction time as the creation time if a room is destroyed and re-created in the same second', () => {
    const recreation = created('bob').at(5000, { timeSource: 'createTime' })
    const [, , entry] = buildHistory(created('ann').at(0), destroyed().at(5300), recreation)
    expect(entry).toMatchObject({ life: 2, occurredAt: at(5300) })
  })

  it('orders events correctly when a room is re-created twice in the same second', () => {
    const creates = ['bob', 'cid'].map((owner) => created(owner).at(5000, { timeSource: 'createTime' }))
    const getLivesAndTimes = (...facts: RecordedFact[]) => buildHistory(...facts).map(({ life, occurredAt }) => [life, occurredAt])
    const [first, second] = [destroyed().at(5300), destroyed().at(5600)]
    expect(getLivesAndTimes(created('ann').at(0), first, ...creates)).toEqual([
      [1, at(0)],
      [1, at(5300)],
      [2, at(5300)],
      [3, at(5300)],
    ])
    expect(getLivesAndTimes(created('ann').at(0), first, second, ...creates)).toEqual([
      [1, at(0)],
      [1, at(5300)],
      [2, at(5600)],
      [2, at(5300)],
      [3, at(5600)],
    ])
  })

  it('uses the recording time for an implausible timestamp and shows the original as claimedAt', () => {
    const misdatedChange = fact(ownerChange('ann', 'bob', 0), 7, { occurredAt: '1970-01-21T18:51:46.202Z', recordedAt: at(7) })
    expect(buildHistory(created('ann').at(0), misdatedChange)[1]).toMatchObject({
      occurredAt: at(7),
      timeSource: 'received',
      claimedAt: '1970-01-21T18:51:46.202Z',
      life: 1,
    })
  })
})
