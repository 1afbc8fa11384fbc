import { describe, expect, it } from 'vitest'
import { foldRoom, toRoomEvent } from '#room'
import type { OperationFilter } from '../src/index.js'
import { waitUntilCaughtUp, readAllPages, startTestIndex, getPageItems, openTempStore } from './support/open.js'
import {
  accepted,
  at,
  creationRequested,
  destroyed,
  destructionRequested,
  createDeterministicId,
  ownerChangeRequested,
  record,
  rejected,
  roomEvent,
  updateRequested,
} from './support/room-events.js'

const setUp = async () => {
  const store = await openTempStore()
  await record(
    store,
    'r1',
    roomEvent(creationRequested('r1', 'op-a', { owner: 'anna' }), 1),
    roomEvent(updateRequested('r1', 'op-b', { roomName: 'x' }, 'console'), 2),
    roomEvent(accepted('op-b'), 3),
    roomEvent(rejected('op-a'), 4),
  )
  await record(
    store,
    'r2',
    roomEvent(ownerChangeRequested('r2', 'op-c', { newOwner: 'berta' }), 3),
    roomEvent(destructionRequested('r2', 'op-d'), 5),
    roomEvent(destroyed('r2'), 6, { id: createDeterministicId('end'), operationId: 'op-d', attribution: 'unique' }),
  )
  const roomIndex = await startTestIndex(store)
  await waitUntilCaughtUp(roomIndex)
  return { store, roomIndex }
}

describe('the operation index', () => {
  it('finds the room of an operation, and returns undefined for an unknown operation ID', async () => {
    const { roomIndex } = await setUp()
    expect(roomIndex.findOperation('op-a')).toEqual({ roomId: 'r1' })
    expect(roomIndex.findOperation('op-d')).toEqual({ roomId: 'r2' })
    expect(roomIndex.findOperation('op-x')).toBeUndefined()
  })

  it("lists each operation exactly as it appears in the room's state", async () => {
    const { store, roomIndex } = await setUp()
    const events = []
    for await (const event of store.readStream('room-r2')) {
      events.push(toRoomEvent(event))
    }
    expect(getPageItems(roomIndex.listOperations({ limit: 10, roomId: 'r2' }))).toEqual(foldRoom(events).operations.toReversed())
  })

  it('lists only the operations that match a filter, newest first', async () => {
    const { roomIndex } = await setUp()
    const cases: [OperationFilter, string[]][] = [
      [{}, ['op-d', 'op-c', 'op-b', 'op-a']],
      [{ status: ['requested'] }, ['op-c']],
      [{ status: ['accepted'] }, ['op-b']],
      [{ status: ['rejected'] }, ['op-a']],
      [{ status: ['confirmed'] }, ['op-d']],
      [{ status: ['unresolved'] }, []],
      [{ status: ['requested', 'accepted', 'unresolved'] }, ['op-c', 'op-b']],
      [{ status: ['rejected', 'accepted'] }, ['op-b', 'op-a']],
      [{ roomId: 'r1' }, ['op-b', 'op-a']],
      [{ requestedBy: 'console' }, ['op-b']],
      [{ requestedBy: 'dashboard', since: at(3) }, ['op-d', 'op-c']],
      [{ since: at(6) }, []],
    ]
    for (const [filter, ids] of cases) {
      const operations = readAllPages((cursor) => roomIndex.listOperations({ limit: 1, ...filter, ...(cursor && { cursor }) }))
      expect([filter, operations.map(({ operationId }) => operationId)]).toEqual([filter, ids])
    }
  })

  it('pages through pending operations, oldest first, and excludes completed ones', async () => {
    const { store, roomIndex } = await setUp()
    const openOperations = roomIndex.openOperations({ limit: 10 })
    expect(openOperations.map(({ operationId }) => operationId)).toEqual(['op-b', 'op-c'])
    expect(roomIndex.openOperations({ limit: 1 })).toEqual([openOperations[0]])
    expect(roomIndex.openOperations({ limit: 10, after: openOperations[0]! })).toEqual([openOperations[1]])
    expect(roomIndex.openOperations({ limit: 10, after: openOperations[1]! })).toEqual([])

    await record(store, 'r1', roomEvent(rejected('op-b'), 9))
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.openOperations({ limit: 10 })).toEqual([openOperations[1]])
  })
})
