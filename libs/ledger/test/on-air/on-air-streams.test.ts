import { describe, expect, it } from 'vitest'
import type { PresenceCallback } from '#live-engine'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { decideOnAirEvents, OnAirStreamStore } from '../../src/on-air/on-air-streams.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const report: PresenceCallback = {
  type: 'PresenceChanged',
  data: { roomId: 'show', accounts: ['anna'], online: false, cause: 'Leave' },
  occurredAt: '2026-11-10T13:00:00.000Z',
  timeSource: 'eventTime',
  actor: { kind: 'system', id: 'unknown' },
  ignored: [],
}

describe('appending on-air events', () => {
  it('records a redelivered callback again if its event was lost when a backup was restored', async () => {
    let server = createMemoryStore()
    const store = withRawView({
      ...server,
      peekRevision: () => undefined,
      append: (...args) => server.append(...args),
      readStream: (...args) => server.readStream(...args),
    }) as EventStore
    const stamp = { sdkAppId: 1, now: () => report.occurredAt }
    const streams = new OnAirStreamStore(store, createRoomLedger(store, stamp), stamp)
    const deliver = async () => (await streams.append('show', (state) => decideOnAirEvents(state, [report]))).written
    expect(await deliver()).toEqual([true])
    expect(await deliver()).toEqual([false])

    server = createMemoryStore()
    store.invalidation.invalidate('all')

    expect(await deliver()).toEqual([true])
  })
})
