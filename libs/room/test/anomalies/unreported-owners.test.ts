import { describe, expect, it } from 'vitest'
import { decideObservation, computeRoomFlags, foldRoom, type RoomEvent } from '../../src/index.js'
import { accepted, append, at, created, destroyed, buildObservation, observed, ownerChanged, requested } from '../fixtures.js'
import { findAnomaliesOfKind } from './fixtures.js'

const second = 1000
/** What is recorded when the vendor is asked at `ms` and shows this owner. */
const lookedAt = (events: readonly RoomEvent[], owner: string, ms: number): readonly RoomEvent[] => {
  const state = foldRoom(events)
  const decided = decideObservation(state, buildObservation({ owner }, ms))
  const { facts: sorted } = append(state, decided, ms)
  return [...events, ...sorted.filter(({ id }) => decided.some((one) => one.id === id))]
}
const unreported = (events: readonly RoomEvent[]) =>
  findAnomaliesOfKind('owner-change-unreported', events).map(({ expected, found, within }) => [expected, found, within.after, within.by])
const gaps = (events: readonly RoomEvent[]) => findAnomaliesOfKind('owner-gap', events).map(({ expected, found }) => [expected, found])

describe('changes of owner that nobody reported', () => {
  const ben = created('ben').at(0)

  it('given a look that finds another owner, then it is one, shown by both events, and the room is marked', () => {
    const events = lookedAt([ben], 'noah', 60 * second)
    const change = events.find(({ type }) => type === 'OwnerChanged')!
    const within = { after: at(0), by: at(60 * second) }
    const times = { occurredAt: within.by, recordedAt: within.by, knownAt: within.by }
    expect(findAnomaliesOfKind('owner-change-unreported', events)).toEqual([
      {
        kind: 'owner-change-unreported',
        roomId: 'r',
        life: 1,
        expected: 'ben',
        found: 'noah',
        within,
        ...times,
        eventIds: [ben.id, change.id],
      },
    ])
    expect(computeRoomFlags(foldRoom(events))).toContain('anomaly')
    expect(gaps(events)).toEqual([])
  })

  it('given late callbacks of two lost changes, then each makes it what is true by then', () => {
    const found = lookedAt([ben], 'noah', 60 * second)
    const toMia = ownerChanged('ben', 'mia').at(10 * second)
    const toNoah = ownerChanged('mia', 'noah').at(20 * second)
    expect(unreported([...found, toMia])).toEqual([['mia', 'noah', at(10 * second), at(60 * second)]])
    expect([unreported([...found, toNoah]), gaps([...found, toNoah])]).toEqual([[], [['ben', 'mia']]])
    const whole = [...found, toMia, toNoah]
    expect([unreported(whole), gaps(whole), computeRoomFlags(foldRoom(whole))]).toEqual([[], [], ['late']])
  })

  it('given a callback that puts another owner before a look, then the look shows one that it did not show before', () => {
    const events = [
      ...lookedAt([ben], 'ben', 30 * second),
      observed(true, 'ben').at(60 * second),
      ownerChanged('ben', 'mia').at(40 * second),
    ]
    expect(unreported(events)).toEqual([['mia', 'ben', at(40 * second), at(60 * second)]])
  })

  const asked = (operationId: string, newOwner: string, ms: number) => requested('OwnerChangeRequested', operationId, { newOwner }, ms)

  it('given a request of ours for that owner, then none, also where another look finds it; for another owner, then one', () => {
    const ours = [ben, asked('o', 'noah', 10 * second), accepted('o', 11 * second)]
    expect(unreported(lookedAt(ours, 'noah', 60 * second))).toEqual([])
    expect(computeRoomFlags(foldRoom(lookedAt(ours, 'noah', 60 * second)))).toEqual(['gap', 'anomaly'])
    expect(unreported(lookedAt(ours, 'zoe', 60 * second))).toHaveLength(1)
  })

  it('given a request that was carried out before, then it does not explain a later change to the same owner', () => {
    const done = [
      ben,
      asked('o', 'noah', 10 * second),
      accepted('o', 11 * second),
      ownerChanged('ben', 'noah').at(11 * second, { operationId: 'o', attribution: 'unique' }),
      ownerChanged('noah', 'ben').at(12 * second),
    ]
    expect(unreported(lookedAt(done, 'noah', 60 * second))).toHaveLength(1)
  })

  it.each([
    ['a room that is first heard of by a look', [observed(true, 'ben').at(0)]],
    ['a look that finds the room again with another owner', [ben, destroyed().at(second), observed(true, 'mia').at(2 * second)]],
  ])('given %s, then none', (_, events) => {
    expect(unreported(events)).toEqual([])
  })

  it('given an owner whom only the callback of the end names, then that is a gap', () => {
    const end = { type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser', lastInfo: { owner: 'mia' } } } as const
    const events = [ben, { ...destroyed().at(5 * second), ...end }]
    expect([unreported(events), gaps(events)]).toEqual([[], [['ben', 'mia']]])
  })
})
