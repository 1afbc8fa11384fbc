import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { filterForeignEvents } from '#store'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createApiClientEventMetadata } from '../src/common/envelope.js'
import { readExpiredCallbacks } from '../src/retention/expired-data.js'
import { findEventDefect } from '../src/open/find-defect.js'

it("expires the seat events of a room whose stream contains only another program's events", async () => {
  const store = filterForeignEvents(createMemoryStore(), findEventDefect)
  const metadata = createApiClientEventMetadata('test', () => '2020-01-01T00:00:00.000Z')
  const createdByRoom = { known: { roomId: 'known', info: {} }, unknown: { hotel: 'x' } }
  for (const [roomId, data] of Object.entries(createdByRoom)) {
    await store.append(`room-${roomId}`, [{ id: randomUUID(), type: 'RoomCreated', data, metadata }], 'any')
    await store.append(`onAir-${roomId}`, [{ id: randomUUID(), type: 'SeatsChanged', data: { roomId, seats: [] }, metadata }], 'any')
  }

  const expired = await Array.fromAsync(readExpiredCallbacks(store, '2021-01-01T00:00:00.000Z'))

  expect(expired.map(({ stream }) => stream)).toEqual(['onAir-unknown'])
})
