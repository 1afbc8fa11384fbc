import { describe, expect, it } from 'vitest'
import type { EventToAppend } from '#store'
import { waitUntilCaughtUp, readAllPages, startTestIndex, getPageItems, openTempStore } from '../support/open.js'
import {
  at,
  created,
  destroyed,
  createDeterministicId,
  observed,
  ownerChanged,
  record,
  roomEvent,
  updated,
} from '../support/room-events.js'

const setUp = async (rooms: Record<string, EventToAppend[]>) => {
  const store = await openTempStore()
  for (const [roomId, events] of Object.entries(rooms)) {
    await record(store, roomId, ...events)
  }
  const roomIndex = await startTestIndex(store)
  await waitUntilCaughtUp(roomIndex)
  const listPeriods = (account: string) =>
    getPageItems(roomIndex.ownerships(account, { limit: 100 })).map(({ roomId, life, since, until }) => [roomId, life, since, until])
  return { store, roomIndex, listPeriods }
}

describe("the query for an account's ownership periods", () => {
  it('lists ownership periods across all rooms and broadcasts, newest first', async () => {
    const { roomIndex, listPeriods } = await setUp({
      r1: [
        roomEvent(created('r1', 'anna'), 0),
        roomEvent(ownerChanged('r1', 'anna', 'berta'), 10),
        roomEvent(ownerChanged('r1', 'berta', 'anna'), 20),
        roomEvent(destroyed('r1'), 30),
        roomEvent(created('r1', 'anna'), 40),
      ],
      r2: [roomEvent(created('r2', 'anna'), 5)],
    })
    const annaPeriods = [
      ['r1', 2, at(40), null],
      ['r1', 1, at(20), at(30)],
      ['r2', 1, at(5), null],
      ['r1', 1, at(0), at(10)],
    ]
    expect(listPeriods('anna')).toEqual(annaPeriods)
    expect(listPeriods('berta')).toEqual([['r1', 1, at(10), at(20)]])
    expect(listPeriods('nobody')).toEqual([])
    const pagedPeriods = readAllPages((cursor) => roomIndex.ownerships('anna', { limit: 1, ...(cursor && { cursor }) }))
    expect(pagedPeriods.map(({ roomId, since }) => [roomId, since])).toEqual(annaPeriods.map(([roomId, , since]) => [roomId, since]))
  })

  it('moves the end of a period if a callback without an owner follows the check that found the room gone', async () => {
    const check = { source: 'reconciliation', timeSource: 'observed', window: { after: at(8.5), by: at(11.5) } } as const
    const { store, roomIndex } = await setUp({ r1: [roomEvent(created('r1', 'anna'), 0), roomEvent(destroyed('r1', null), 10, check)] })

    await record(store, 'r1', roomEvent(updated('r1', { roomName: 'Still open' }), 11))
    await waitUntilCaughtUp(roomIndex)

    const periods = getPageItems(roomIndex.ownerships('anna', { limit: 9 }))
    expect(periods.map(({ untilWithin }) => untilWithin?.by)).toEqual([at(11)])
    await roomIndex.rebuild()
    await waitUntilCaughtUp(roomIndex)
    expect(getPageItems(roomIndex.ownerships('anna', { limit: 9 }))).toEqual(periods)
  })

  it("reports a null start time for the previous owner if the room's creation was never recorded", async () => {
    const change = roomEvent(ownerChanged('r1', 'anna', 'berta'), 10, { id: createDeterministicId('change') })
    const { roomIndex, listPeriods } = await setUp({ r1: [roomEvent(updated('r1', { roomName: 'x' }), 5), change] })
    expect(getPageItems(roomIndex.ownerships('anna', { limit: 9 }))).toEqual([
      {
        roomId: 'r1',
        life: 1,
        since: null,
        sinceWithin: { after: null, by: at(10) },
        until: at(10),
        timeSource: 'eventTime',
        eventId: change.id,
        link: 'inferred',
      },
    ])
    expect(listPeriods('berta')).toEqual([['r1', 1, at(10), null]])
  })

  it('lists a previous owner with an unknown start time, and fills in the time when the missing callback arrives', async () => {
    const { store, roomIndex, listPeriods } = await setUp({
      r1: [roomEvent(created('r1', 'anna'), 0), roomEvent(ownerChanged('r1', 'berta', 'carla'), 20)],
    })
    expect(listPeriods('berta')).toEqual([['r1', 1, null, at(20)]])

    await record(store, 'r1', roomEvent(ownerChanged('r1', 'anna', 'berta'), 10, { recordedAt: at(30) }))
    await waitUntilCaughtUp(roomIndex)
    expect(listPeriods('berta')).toEqual([['r1', 1, at(10), at(20)]])
    expect(listPeriods('anna')).toEqual([['r1', 1, at(0), at(10)]])
  })

  it('does not list a period twice when a late callback contradicts an owner change that reconciliation found', async () => {
    const inferred = { source: 'reconciliation', timeSource: 'observed' } as const
    const { listPeriods } = await setUp({
      r1: [
        roomEvent(created('r1', 'anna'), 0),
        roomEvent(ownerChanged('r1', 'anna', 'carla'), 20, inferred),
        roomEvent(ownerChanged('r1', 'anna', 'berta'), 10, { recordedAt: at(30) }),
      ],
    })
    expect(listPeriods('anna')).toEqual([['r1', 1, at(0), at(10)]])
  })

  it('sorts a period with an unknown start time last', async () => {
    const { listPeriods } = await setUp({ r1: [roomEvent(observed('r1', 'anna'), 10)], r2: [roomEvent(created('r2', 'anna'), 0)] })
    expect(listPeriods('anna')).toEqual([
      ['r2', 1, at(0), null],
      ['r1', 1, null, null],
    ])
  })

  it("renumbers a room's broadcasts when a late event reveals an earlier broadcast", async () => {
    const { store, roomIndex, listPeriods } = await setUp({ r1: [roomEvent(created('r1', 'anna'), 10)] })
    await record(store, 'r1', roomEvent(updated('r1', { roomName: 'x' }), 5, { recordedAt: at(20) }))
    await waitUntilCaughtUp(roomIndex)
    expect(listPeriods('anna')).toEqual([['r1', 2, at(10), null]])
  })

  it('includes a room only if an event that mentions the account had been recorded by the knownAt time', async () => {
    const { roomIndex } = await setUp({
      r1: [roomEvent(ownerChanged('r1', 'anna', 'berta'), 10), roomEvent(created('r1', 'anna'), 0, { recordedAt: at(30) })],
    })
    const listCandidateRooms = (second: number) => roomIndex.roomsPossiblyOwnedBy('anna', { knownAt: at(second), from: '', limit: 9 })
    expect([listCandidateRooms(9), listCandidateRooms(10)]).toEqual([[], ['r1']])
  })

  it('omits rooms that the account could not have owned at the requested time', async () => {
    const { roomIndex } = await setUp({
      ended: [roomEvent(created('ended', 'anna'), 0), roomEvent(destroyed('ended'), 5), roomEvent(ownerChanged('ended', 'anna', 'zoe'), 6)],
      held: [roomEvent(created('held', 'anna'), 3, { recordedAt: at(30) })],
      named: [roomEvent(ownerChanged('named', 'anna', 'berta'), 1)],
    })
    const listCandidateRooms = (account: string, query: object, from = '') =>
      roomIndex.roomsPossiblyOwnedBy(account, { from, limit: 9, ...query })
    expect(listCandidateRooms('anna', { at: at(4) })).toEqual(['ended', 'held'])
    expect(listCandidateRooms('anna', { at: at(2) })).toEqual(['ended'])
    expect(listCandidateRooms('anna', { at: at(5) })).toEqual(['held'])
    expect(listCandidateRooms('anna', { knownAt: at(29) })).toEqual(['ended', 'named'])
    // With an earlier `knownAt`, the bounds of an ownership may differ, so every room that names the account is a candidate.
    expect(listCandidateRooms('anna', { at: at(5), knownAt: at(29) })).toEqual(['ended', 'named'])
    expect(listCandidateRooms('anna', { at: at(0) })).toEqual(['ended', 'named'])
    expect(listCandidateRooms('anna', { knownAt: at(30) }, 'held')).toEqual(['held', 'named'])
    expect(listCandidateRooms('zoe', { at: at(6) })).toEqual([])
    expect(listCandidateRooms('zoe', { knownAt: at(6) })).toEqual(['ended'])
    expect(roomIndex.roomsPossiblyOwnedBy('anna', { knownAt: at(30), from: '', limit: 1 })).toEqual(['ended'])
  })
})
