import { describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import type { RoomIndex } from '../../src/index.js'
import { getPageItems, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import { at, created, destroyed, createDeterministicId, record, roomEvent } from '../support/room-events.js'

/** The clock of the instance that records the change is 5 seconds behind the newest event in the log. */
const skewedTime = { recordedAt: at(95) }

const changes: Record<string, (store: EventStore) => Promise<unknown>> = {
  'a room event': (store) => record(store, 'show', roomEvent(destroyed('show'), 30, skewedTime)),
  'an on-air event': (store) => {
    const { metadata } = roomEvent(destroyed('show'), 30, skewedTime)
    const data = { roomId: 'show', seats: [{ index: 0, account: 'anna' }] }
    return store.append('onAir-show', [{ id: createDeterministicId('seats'), type: 'SeatsChanged', data, metadata }], 'any')
  },
}

const listChanged = (roomIndex: RoomIndex, recordedSince: string | undefined): readonly string[] =>
  getPageItems(roomIndex.listBroadcasts({ limit: 9, recordedSince, sort: 'startedAt' })).map(({ roomId, life }) => `${roomId} ${life}`)

describe('polling broadcasts with recordedSince', () => {
  it.each(Object.entries(changes))(
    'returns a broadcast that was changed by %s, despite clock skew between instances',
    async (_name, change) => {
      const store = createMemoryStore()
      const roomIndex = await startTestIndex(store)
      await record(
        store,
        'show',
        roomEvent(created('show', 'anna'), 0),
        roomEvent(destroyed('show'), 10),
        roomEvent(created('show', 'anna'), 20),
      )
      await record(store, 'other', roomEvent(created('other', 'ben'), 100))
      await waitUntilCaughtUp(roomIndex)
      const recordedUntil = roomIndex.recordedUntil()
      expect(listChanged(roomIndex, recordedUntil)).toEqual(['other 1'])

      await change(store)
      await waitUntilCaughtUp(roomIndex)

      expect(listChanged(roomIndex, recordedUntil)).toEqual(['show 2', 'other 1'])
      const rebuiltIndex = await startTestIndex(store)
      await waitUntilCaughtUp(rebuiltIndex)
      expect(listChanged(rebuiltIndex, recordedUntil)).toEqual(['show 2', 'other 1'])
    },
  )
})
