import type { EventStore } from '#store'
import { created, destroyed, observed, ownerChanged, ownerChangeRequested, record, roomEvent } from './room-events.js'

/** Records the events from which version 0.3.0 built `index-0.3.0.sql`. They give every migrated table a row. */
export const recordMigrationEvents = async (store: EventStore): Promise<void> => {
  await record(
    store,
    'show',
    roomEvent(created('show', 'anna', { roomName: '晚会 "live"' }), 0),
    roomEvent(observed('show', 'ben'), 10, { source: 'reconciliation' }),
    roomEvent(ownerChangeRequested('show', 'op1', { newOwner: 'dora' }), 19),
    roomEvent(ownerChanged('show', 'carla', 'dora'), 20, { operationId: 'op1' }),
    roomEvent(destroyed('show'), 30),
  )
  await record(store, 'old', roomEvent(ownerChanged('old', 'anna', 'ben'), 40))
  const seats = { type: 'SeatsChanged', data: { roomId: 'show', seats: [{ index: 0, account: 'anna' }] } }
  await store.append('onAir-show', [roomEvent(seats as never, 1)], 'any')
}
