import { describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import type { RoomIndex, IndexedRoom, RoomFilter, RoomSort } from '../src/index.js'
import { waitUntilCaughtUp, readAllPages, startTestIndex, getPageItems, openTempStore } from './support/open.js'
import {
  accepted,
  at,
  created,
  destroyed,
  destructionRequested,
  createDeterministicId,
  observed,
  ownerChanged,
  record,
  roomEvent,
  updated,
  updateRequested,
} from './support/room-events.js'

const listAllRooms = (roomIndex: RoomIndex, filter: RoomFilter = {}): readonly IndexedRoom[] =>
  getPageItems(roomIndex.listRooms({ limit: 500, ...filter }))
const getRoomIds = (rooms: readonly IndexedRoom[]): string[] => rooms.map(({ roomId }) => roomId)

const setUp = async (seed: (store: EventStore) => Promise<void>): Promise<RoomIndex & { store: EventStore }> => {
  const store = await openTempStore()
  await seed(store)
  const roomIndex = await startTestIndex(store)
  await waitUntilCaughtUp(roomIndex)
  return { ...roomIndex, store }
}

it('uses the latest recordedAt for a broadcast when two simultaneous events are stored out of order', async () => {
  const roomIndex = await setUp((store) => record(store, 'r1', roomEvent(ownerChanged('r1', undefined, 'anna'), 0)))
  const metadataSet = (name: string, recordedSecond: number) =>
    roomEvent({ type: 'RoomMetadataSet', data: { roomId: 'r1', entries: { k: 'v' } } }, 1, {
      id: createDeterministicId(name),
      recordedAt: at(recordedSecond),
    })
  // Simultaneous facts are ordered by ID.
  await record(roomIndex.store, 'r1', metadataSet('5', 5), metadataSet('6', 6))
  await waitUntilCaughtUp(roomIndex)
  expect(getPageItems(roomIndex.listBroadcasts({ limit: 1 }))).toMatchObject([{ recordedAt: at(6) }])
})

describe('the room list', () => {
  it('includes the full state of a room that was updated and then destroyed by a command', async () => {
    const roomIndex = await setUp((store) =>
      record(
        store,
        'r1',
        roomEvent(created('r1', 'anna', { roomName: 'Song', category: [1, 2] }), 0),
        roomEvent({ type: 'RoomMetadataSet', data: { roomId: 'r1', entries: { ['__proto__']: 'x', k: 'v' } } }, 1),
        roomEvent({ type: 'RoomAdminsChanged', data: { roomId: 'r1', change: 'add', admins: ['berta'] } }, 2),
        roomEvent(updateRequested('r1', 'op-0', { roomName: 'Dance' }), 3),
        roomEvent(destructionRequested('r1', 'op-1'), 3),
        roomEvent(accepted('op-1'), 4),
        roomEvent(destroyed('r1'), 5, { id: createDeterministicId('end'), operationId: 'op-1' }),
      ),
    )
    const [row] = listAllRooms(roomIndex)
    expect(row).toEqual({
      roomId: 'r1',
      life: 1,
      status: 'destroyed',
      origin: 'created',
      owner: 'anna',
      admins: ['berta'],
      info: { roomName: 'Song', category: [1, 2] },
      metadata: JSON.parse('{"__proto__":"x","k":"v"}') as unknown,
      createdAt: at(0),
      updatedAt: at(5),
      destroyedAt: at(5),
      destroyCause: 'Destroy',
      statistics: { totalViewers: 3 },
      statisticsSource: 'command',
      revision: 6,
      vendorHeardAt: at(5),
      flags: [],
      pendingOperations: [{ operationId: 'op-0', kind: 'update-room', status: 'requested', requestedAt: at(3) }],
    })
  })

  it('flags rooms that need attention during both the initial build and incremental updates', async () => {
    const roomIndex = await setUp(async (store) => {
      for (const id of ['plain', 'gap', 'late', 'future']) {
        await record(store, id, roomEvent(created(id, 'anna'), 0), roomEvent(updated(id, { roomName: 'b' }), 9))
      }
      await record(
        store,
        'ended',
        roomEvent(created('ended', 'anna'), 0),
        roomEvent(destroyed('ended'), 5),
        roomEvent(updated('ended', {}), 6),
      )
    })
    await record(roomIndex.store, 'plain', roomEvent(ownerChanged('plain', 'anna', 'berta'), 10))
    await record(roomIndex.store, 'gap', roomEvent(ownerChanged('gap', 'carla', 'berta'), 10))
    await record(roomIndex.store, 'late', roomEvent(updated('late', { roomName: 'a' }), 4))
    await record(roomIndex.store, 'future', roomEvent(updated('future', { roomName: 'c' }), 10, { claimedAt: at(99_999) }))
    await waitUntilCaughtUp(roomIndex)
    for (const id of ['plain', 'gap', 'late', 'future']) {
      await record(roomIndex.store, id, roomEvent(updated(id, { roomName: 'd' }), 11), roomEvent(updated(id, { roomName: 'e' }), 12))
    }
    await waitUntilCaughtUp(roomIndex)
    expect(Object.fromEntries(listAllRooms(roomIndex).map(({ roomId, flags }) => [roomId, flags]))).toEqual({
      plain: [],
      gap: ['gap'],
      late: ['late'],
      future: ['anomaly'],
      ended: ['uncertain', 'anomaly'],
    })
  })

  it('does not list a room that has a pending command but no events from the vendor', async () => {
    const roomIndex = await setUp((store) => record(store, 'r1', roomEvent(updateRequested('r1', 'op'), 0)))
    expect(listAllRooms(roomIndex)).toEqual([])
    expect(roomIndex.findOperation('op')).toEqual({ roomId: 'r1' })

    await record(roomIndex.store, 'r1', roomEvent(created('r1', 'anna'), 1))
    await waitUntilCaughtUp(roomIndex)
    expect(listAllRooms(roomIndex)).toMatchObject([{ roomId: 'r1', pendingOperations: [{ operationId: 'op' }] }])
  })

  it('finds rooms whose IDs contain special characters', async () => {
    const ids = ['a/b', 'a%2Fb', 'a b', 'a-b', `it's "q"`, '房间', 'a_b', 'a%b', 'x'.repeat(48)]
    const roomIndex = await setUp(async (store) => {
      for (const id of ids) {
        await record(store, id, roomEvent(created(id, 'anna'), 0))
      }
    })
    expect(getRoomIds(listAllRooms(roomIndex, { sort: 'roomId' }))).toEqual(ids.toSorted())
    for (const id of ids) {
      expect(getRoomIds(listAllRooms(roomIndex, { q: id }))).toContain(id)
    }
  })
})

describe('filtering and searching rooms', () => {
  const setUpSampleRooms = (): Promise<RoomIndex & { store: EventStore }> =>
    setUp(async (store) => {
      const firstInfo = { roomName: 'Évening 100%_real', category: [1, 12], activityStatus: 0, isPublicVisible: true }
      await record(store, 'r1', roomEvent(created('r1', 'anna', firstInfo), 10))
      const secondInfo = { roomName: 'Morning ΟΔΟΣ', category: [2], activityStatus: 7, isPublicVisible: false }
      await record(store, 'r2', roomEvent(created('r2', 'berta', secondInfo), 20), roomEvent(destroyed('r2'), 40))
      await record(store, 'R3', roomEvent(observed('R3', 'anna'), 30))
    })

  const cases: [RoomFilter, string[]][] = [
    [{}, ['r2', 'R3', 'r1']],
    [{ status: 'active' }, ['R3', 'r1']],
    [{ status: 'destroyed' }, ['r2']],
    [{ owner: 'anna' }, ['R3', 'r1']],
    [{ owner: 'ann' }, []],
    [{ category: 1 }, ['r1']],
    [{ category: 2 }, ['r2']],
    [{ category: 12 }, ['r1']],
    [{ activityStatus: 0 }, ['r1']],
    [{ activityStatus: 7 }, ['r2']],
    [{ isPublicVisible: true }, ['r1']],
    [{ isPublicVisible: false }, ['r2']],
    [{ updatedSince: at(30) }, ['r2', 'R3']],
    [{ updatedSince: at(31) }, ['r2']],
    [{ q: 'r' }, ['r2', 'R3', 'r1']],
    [{ q: 'r3' }, ['R3']],
    [{ q: 'MORN' }, ['r2']],
    [{ q: 'évening' }, ['r1']],
    [{ q: 'e\u0301vening' }, ['r1']],
    [{ q: 'οδοσ' }, ['r2']],
    [{ q: '0%_R' }, ['r1']],
    [{ q: '%' }, ['r1']],
    [{ q: '_' }, ['r1']],
    [{ q: 'ANN' }, ['R3', 'r1']],
    [{ q: '\\' }, []],
    [{ q: `'` }, []],
    [{ status: 'active', owner: 'anna', q: 'evening', category: 2 }, []],
    [{ q: 'evening  100' }, ['r1']],
    [{ status: 'active', owner: 'anna', q: 'Évening', category: 12, isPublicVisible: true, updatedSince: at(10) }, ['r1']],
    [{ sort: 'updatedAt' }, ['r1', 'R3', 'r2']],
    [{ sort: 'createdAt' }, ['R3', 'r1', 'r2']],
    [{ sort: '-createdAt' }, ['r2', 'r1', 'R3']],
    [{ sort: 'roomId' }, ['R3', 'r1', 'r2']],
    [{ sort: '-roomId', status: 'active' }, ['r1', 'R3']],
    [{ sort: 'createdAt', owner: 'anna' }, ['R3', 'r1']],
  ]

  it('returns only the rooms that match a filter, in the requested order', async () => {
    const roomIndex = await setUpSampleRooms()
    for (const [filter, ids] of cases) {
      expect([filter, getRoomIds(listAllRooms(roomIndex, filter))]).toEqual([filter, ids])
    }
  })

  it('searches IDs, names, and owners, and ranks exact matches first, followed by active rooms', async () => {
    const roomIndex = await setUpSampleRooms()
    const search = (text: string, limit = 8) => {
      const { rooms, accounts } = roomIndex.search(text, limit)
      return [rooms.map(({ roomId }) => roomId), accounts]
    }
    const [anna, berta] = [
      { account: 'anna', activeRooms: 2 },
      { account: 'berta', activeRooms: 0 },
    ]
    expect(search('Ann')).toEqual([['R3', 'r1'], [anna]])
    expect(search('r')).toEqual([['R3', 'r1', 'r2'], [berta]])
    expect(search('r2', 1)).toEqual([['r2'], []])
    expect(search('a', 1)).toEqual([['R3'], [anna]])
    expect(search('berta')).toEqual([['r2'], [berta]])
    expect(search('nobody')).toEqual([[], []])
  })

  it('returns every room that changed after the recordedSince time, despite late callbacks and clock skew', async () => {
    const recordedAtSecond = (second: number) => ({ recordedAt: at(second) })
    const seed = [
      ['a', roomEvent(created('a', 'anna'), 1, recordedAtSecond(100))],
      ['late', roomEvent(created('late', 'anna'), 0, recordedAtSecond(101))],
      ['behind', roomEvent(created('behind', 'anna'), 2, recordedAtSecond(99))],
      ['same', roomEvent(created('same', 'anna'), 2, recordedAtSecond(101))],
      ['a', roomEvent(updateRequested('a', 'op', { roomName: 'b' }), 3, recordedAtSecond(102))],
    ] as const
    const roomIndex = await setUp(async () => undefined)
    const polls: (readonly [since: string, rooms: string[]])[] = []
    for (const [roomId, event] of seed) {
      const since = roomIndex.recordedUntil() ?? at(0)
      await record(roomIndex.store, roomId, event)
      await waitUntilCaughtUp(roomIndex)
      polls.push([since, getRoomIds(listAllRooms(roomIndex, { recordedSince: since, sort: 'roomId' }))])
    }
    expect(polls).toEqual([
      [at(0), ['a']],
      [at(100), ['a', 'late']],
      [at(101), ['behind', 'late']],
      [at(101), ['behind', 'late', 'same']],
      [at(101), ['a', 'behind', 'late', 'same']],
    ])
    const rebuiltIndex = await startTestIndex(roomIndex.store)
    await waitUntilCaughtUp(rebuiltIndex)
    for (const [since] of polls) {
      expect(listAllRooms(rebuiltIndex, { recordedSince: since })).toEqual(listAllRooms(roomIndex, { recordedSince: since }))
    }
    expect(getRoomIds(listAllRooms(rebuiltIndex, { recordedSince: at(102) }))).toEqual(['a'])
    expect(getRoomIds(listAllRooms(rebuiltIndex, { recordedSince: at(103) }))).toEqual([])
  })

  it('no longer finds a room by its old values after it is updated', async () => {
    const roomIndex = await setUpSampleRooms()
    await record(roomIndex.store, 'r1', roomEvent(updated('r1', { roomName: 'Night', category: [], isPublicVisible: false }), 50))
    await waitUntilCaughtUp(roomIndex)
    expect(getRoomIds(listAllRooms(roomIndex, { q: 'vening' }))).toEqual([])
    expect(getRoomIds(listAllRooms(roomIndex, { category: 12 }))).toEqual([])
    expect(getRoomIds(listAllRooms(roomIndex, { q: 'nIGHT', isPublicVisible: false }))).toEqual(['r1'])
  })
})

describe('paging through rooms', () => {
  const sorts: RoomSort[] = ['updatedAt', '-updatedAt', 'createdAt', '-createdAt', 'roomId', '-roomId']
  const setUpManyRooms = (): Promise<RoomIndex & { store: EventStore }> =>
    setUp(async (store) => {
      for (let n = 0; n < 25; n += 1) {
        const roomId = `r${String((n * 7) % 25).padStart(2, '0')}`
        // Use only a few timestamps, so that page boundaries fall between rooms with the same time.
        await record(store, roomId, roomEvent(n % 5 === 0 ? observed(roomId, 'anna') : created(roomId, 'anna'), n % 4))
      }
    })

  it('returns each room once for every order and page size, even with equal timestamps', async () => {
    const roomIndex = await setUpManyRooms()
    for (const sort of sorts) {
      const allIds = getRoomIds(listAllRooms(roomIndex, { sort }))
      expect(new Set(allIds).size).toBe(25)
      for (const limit of [1, 4, 5, 25]) {
        expect(getRoomIds(readAllPages((cursor) => roomIndex.listRooms({ sort, limit, ...(cursor && { cursor }) })))).toEqual(allIds)
      }
    }
  })

  it('does not skip or repeat unchanged rooms when other rooms change between pages', async () => {
    const roomIndex = await setUpManyRooms()
    const allIds = getRoomIds(listAllRooms(roomIndex, { sort: 'updatedAt' }))
    const firstPage = roomIndex.listRooms({ sort: 'updatedAt', limit: 10 })
    await record(roomIndex.store, 'r-new', roomEvent(created('r-new', 'anna'), 0))
    await record(roomIndex.store, allIds[0]!, roomEvent(destroyed(allIds[0]!), 90))
    await record(roomIndex.store, allIds[9]!, roomEvent(destroyed(allIds[9]!), 90))
    await waitUntilCaughtUp(roomIndex)

    const cursor = 'nextCursor' in firstPage ? firstPage.nextCursor! : ''
    const remainingIds = getRoomIds(getPageItems(roomIndex.listRooms({ sort: 'updatedAt', limit: 500, cursor })))
    expect(remainingIds.filter((id) => id !== 'r-new')).toEqual([...allIds.slice(10), ...[allIds[0]!, allIds[9]!].toSorted()])
  })

  it('rejects malformed cursors and cursors from another list or sort order', async () => {
    const roomIndex = await setUpManyRooms()
    const page = roomIndex.listRooms({ sort: 'updatedAt', limit: 3 })
    const cursor = 'nextCursor' in page ? page.nextCursor! : ''
    const malformedCursors = [
      '',
      'garbage',
      `${cursor}!`,
      `${cursor}A`,
      cursor.slice(0, -2),
      Buffer.from('[]').toString('base64url'),
      Buffer.from('null').toString('base64url'),
    ]
    for (const malformedCursor of malformedCursors) {
      expect(roomIndex.listRooms({ sort: 'updatedAt', limit: 3, cursor: malformedCursor })).toEqual(badCursor)
    }
    for (const sort of sorts.slice(1)) {
      expect(roomIndex.listRooms({ sort, limit: 3, cursor })).toEqual(badCursor)
    }
    expect(roomIndex.listOperations({ limit: 3, cursor })).toEqual(badCursor)
    expect(roomIndex.ownerships('anna', { limit: 3, cursor })).toEqual(badCursor)
    expect(getPageItems(roomIndex.listRooms({ sort: 'updatedAt', limit: 3, cursor }))).toHaveLength(3)
  })
})
const badCursor = { refused: 'bad-cursor' }
