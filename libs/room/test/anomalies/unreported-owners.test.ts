import { describe, expect, it } from 'vitest'
import { decideObservation, computeRoomFlags, foldRoom, type RoomEvent } from '../../src/index.js'
import { accepted, append, at, created, destroyed, buildObservation, observed, ownerChanged, requested } from '../support/fixtures.js'
import { findAnomaliesOfKind } from './fixtures.js'

const second = 1000
/** Appends the events that result when a reconciliation check at `ms` finds this owner. */
const withCheck = (events: readonly RoomEvent[], owner: string, ms: number): readonly RoomEvent[] => {
  const state = foldRoom(events)
  const newEvents = decideObservation(state, buildObservation({ owner }, ms))
  const { facts } = append(state, newEvents, ms)
  return [...events, ...facts.filter(({ id }) => newEvents.some((event) => event.id === id))]
}
const findUnreported = (events: readonly RoomEvent[]) =>
  findAnomaliesOfKind('owner-change-unreported', events).map(({ expected, found, within }) => [expected, found, within.after, within.by])
const findGaps = (events: readonly RoomEvent[]) => findAnomaliesOfKind('owner-gap', events).map(({ expected, found }) => [expected, found])

describe('the owner-change-unreported anomaly', () => {
  const createdByBen = created('ben').at(0)

  it('is reported, and the room is flagged, when reconciliation finds an owner change that had no callback', () => {
    const events = withCheck([createdByBen], 'noah', 60 * second)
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
        eventIds: [createdByBen.id, change.id],
      },
    ])
    expect(computeRoomFlags(foldRoom(events))).toContain('anomaly')
    expect(findGaps(events)).toEqual([])
  })

  it('remains until both of the missing owner-change callbacks have arrived', () => {
    const eventsAfterCheck = withCheck([createdByBen], 'noah', 60 * second)
    const toMia = ownerChanged('ben', 'mia').at(10 * second)
    const toNoah = ownerChanged('mia', 'noah').at(20 * second)
    expect(findUnreported([...eventsAfterCheck, toMia])).toEqual([['mia', 'noah', at(10 * second), at(60 * second)]])
    expect([findUnreported([...eventsAfterCheck, toNoah]), findGaps([...eventsAfterCheck, toNoah])]).toEqual([[], [['ben', 'mia']]])
    const completeHistory = [...eventsAfterCheck, toMia, toNoah]
    expect([findUnreported(completeHistory), findGaps(completeHistory), computeRoomFlags(foldRoom(completeHistory))]).toEqual([
      [],
      [],
      ['late'],
    ])
  })

  it('is reported when two checks found the same owner but a late callback reveals a different owner in between', () => {
    const events = [
      ...withCheck([createdByBen], 'ben', 30 * second),
      observed(true, 'ben').at(60 * second),
      ownerChanged('ben', 'mia').at(40 * second),
    ]
    expect(findUnreported(events)).toEqual([['mia', 'ben', at(40 * second), at(60 * second)]])
  })

  const ownerChangeRequest = (operationId: string, newOwner: string, ms: number) =>
    requested('OwnerChangeRequested', operationId, { newOwner }, ms)

  it('is reported only if the owner change was not requested through this service', () => {
    const requestedEvents = [createdByBen, ownerChangeRequest('o', 'noah', 10 * second), accepted('o', 11 * second)]
    expect(findUnreported(withCheck(requestedEvents, 'noah', 60 * second))).toEqual([])
    expect(computeRoomFlags(foldRoom(withCheck(requestedEvents, 'noah', 60 * second)))).toEqual(['gap', 'anomaly'])
    expect(findUnreported(withCheck(requestedEvents, 'zoe', 60 * second))).toHaveLength(1)
  })

  it('is reported even if an earlier, completed request asked for the same owner', () => {
    const completedEvents = [
      createdByBen,
      ownerChangeRequest('o', 'noah', 10 * second),
      accepted('o', 11 * second),
      ownerChanged('ben', 'noah').at(11 * second, { operationId: 'o', attribution: 'unique' }),
      ownerChanged('noah', 'ben').at(12 * second),
    ]
    expect(findUnreported(withCheck(completedEvents, 'noah', 60 * second))).toHaveLength(1)
  })

  it.each([
    ['a room that a check discovers for the first time', [observed(true, 'ben').at(0)]],
    ['a re-created room that has a different owner', [createdByBen, destroyed().at(second), observed(true, 'mia').at(2 * second)]],
  ])('is not reported for %s', (_, events) => {
    expect(findUnreported(events)).toEqual([])
  })

  it('is replaced by an owner-gap anomaly if the new owner appears only in the destroy callback', () => {
    const end = { type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser', lastInfo: { owner: 'mia' } } } as const
    const events = [createdByBen, { ...destroyed().at(5 * second), ...end }]
    expect([findUnreported(events), findGaps(events)]).toEqual([[], [['ben', 'mia']]])
  })
})
