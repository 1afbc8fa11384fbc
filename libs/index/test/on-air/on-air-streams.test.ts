import { randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { StreamAccessDeniedError, type EventStore, type JsonObject } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { eventually } from '../../../../test/support/runner/eventually.js'
import { getPageItems, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import { created, record, roomEvent } from '../support/room-events.js'

const recordSeats = (store: EventStore, roomId: string, data: JsonObject, schema = 1) => {
  const { metadata } = roomEvent(created(roomId, 'anna'), 1)
  return store.append(`onAir-${roomId}`, [{ id: randomUUID(), type: 'SeatsChanged', data, metadata: { ...metadata, schema } }], 'any')
}
const takeSeat = (store: EventStore, roomId: string) => recordSeats(store, roomId, { roomId, seats: [{ index: 0, account: 'ben' }] })

describe('indexing on-air streams', () => {
  it('reports a stream with an event from a newer release, and keeps indexing the other rooms', async () => {
    const store = createMemoryStore()
    const roomIndex = await startTestIndex(store)
    await record(store, 'first', roomEvent(created('first', 'anna'), 0))
    await recordSeats(store, 'first', { roomId: 'first', microphones: {} }, 2)
    await record(store, 'second', roomEvent(created('second', 'anna'), 0))
    await takeSeat(store, 'second')

    expect(await roomIndex.waitFor(await store.head(), 120_000)).toBe(true)
    expect(getPageItems(roomIndex.listRooms({ limit: 9 }))).toHaveLength(2)
    expect(roomIndex.isParticipant('second', 'ben')).toBe(true)
    await eventually(() => roomIndex.listStreamProblems(9).length > 0)
    expect(roomIndex.listStreamProblems(9)).toMatchObject([{ stream: 'onAir-first', kind: 'unreadable' }])
  })

  it('keeps the events of the other rooms if one rewritten stream cannot be read', async () => {
    const memoryStore = createMemoryStore()
    const store: EventStore = {
      ...memoryStore,
      async *readStream(stream, options) {
        if (stream === 'onAir-protected') {
          throw new StreamAccessDeniedError(stream, 'Access denied')
        }
        yield* memoryStore.readStream(stream, options)
      },
    }
    await takeSeat(store, 'protected')
    await takeSeat(store, 'open')
    const roomIndex = await startTestIndex(store)
    await waitUntilCaughtUp(roomIndex)

    await roomIndex.rewrite({ streams: ['onAir-protected', 'onAir-open'], ids: [] })

    expect(roomIndex.isParticipant('open', 'ben')).toBe(true)
  })

  it('keeps reporting a restricted stream after its events were rewritten', async () => {
    const memoryStore = createMemoryStore()
    const store: EventStore = {
      ...memoryStore,
      canHideEvents: true,
      inspectStream: async () => ({ restriction: 'limited', firstRevision: 0 }),
      async *follow(options) {
        for await (const batch of memoryStore.follow(options)) {
          yield { ...batch, reconfigured: batch.events.map(({ stream }) => stream) }
        }
      },
    }
    await takeSeat(store, 'show')
    const roomIndex = await startTestIndex(store)
    await eventually(() => roomIndex.isRestricted('onAir-show'))

    await roomIndex.rewrite({ streams: ['onAir-show'], ids: [] })

    await expect.poll(() => roomIndex.listStreamProblems(9)).toMatchObject([{ stream: 'onAir-show', kind: 'limited' }])
  })
})
