import { describe, expect, it } from 'vitest'
import { openRoomIndex } from '../src/index.js'
import { join } from 'node:path'
import { waitUntilCaughtUp, createTempDirectory, startTestIndex, openTempStore } from './support/open.js'
import { created, observed, ownerChangeRequested, record, roomEvent, updated } from './support/room-events.js'

const destroyedByUser = (roomId: string) => ({ type: 'RoomDestroyed', data: { roomId, cause: 'DestroyByUser' } }) as const
const observedMissing = (roomId: string) => ({ type: 'RoomObserved', data: { roomId, exists: false } }) as const

describe('the query for rooms that need a reconciliation check', () => {
  it('keeps listing a room that changed after its destruction, even across restarts, until a later event explains the change', async () => {
    const store = await openTempStore()
    const file = join(createTempDirectory(), 'directory.db')
    const roomIndex = await startTestIndex(store, { file })
    for (const id of ['a', 'b', 'c']) {
      await record(
        store,
        id,
        roomEvent(created(id, 'anna'), 0),
        roomEvent(destroyedByUser(id), 5),
        ...(id === 'b' ? [] : [roomEvent(updated(id, {}), 9)]),
      )
    }
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.roomsToReconcile({ limit: 1 })).toEqual(['a'])
    expect(roomIndex.roomsToReconcile({ limit: 10, after: 'a' })).toEqual(['c'])
    expect(roomIndex.roomsToReconcile({ limit: 10, after: 'c' })).toEqual([])
    await roomIndex.stop()

    const reopenedIndex = await openRoomIndex({ store, file })
    expect(reopenedIndex.roomsToReconcile({ limit: 10 })).toEqual(['a', 'c'])
    await reopenedIndex.start()
    await record(store, 'a', roomEvent(observedMissing('a'), 12))
    await record(store, 'c', roomEvent(created('c', 'ben'), 7))
    await waitUntilCaughtUp(reopenedIndex)
    expect(reopenedIndex.roomsToReconcile({ limit: 10 })).toEqual([])
    await reopenedIndex.stop()
  })

  it('lists a room after the vendor responds with "room not found", until the room is reconciled', async () => {
    const store = await openTempStore()
    const roomIndex = await startTestIndex(store, { isRoomNotFound: ({ errorCode }) => errorCode === 100004 })
    const roomNotFound = { type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 100004 } } } as const
    await record(store, 'a', roomEvent(created('a', 'anna'), 0))
    await record(store, 'a', roomEvent(ownerChangeRequested('a', 'op', { newOwner: 'ben' }), 5), roomEvent(roomNotFound, 6))
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.roomsToReconcile({ limit: 10 })).toEqual(['a'])
    await record(store, 'a', roomEvent(observed('a', 'anna'), 9))
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.roomsToReconcile({ limit: 10 })).toEqual([])
    await roomIndex.stop()
  })
})
