import { describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { openRoomIndex } from '../../src/index.js'
import { eventually } from '../../../../test/support/runner/eventually.js'
import { waitUntilCaughtUp, createTempDirectory, startTestIndex, getPageItems, openTempStore } from '../support/open.js'
import { created, record, roomEvent, updated } from '../support/room-events.js'

const recordRoom = (store: EventStore, id: string): Promise<void> => record(store, id, roomEvent(created(id, 'anna'), 0))

describe('the room index, when following the event log', () => {
  it('resolves waitFor to true when the position is indexed, and to false on timeout', async () => {
    const store = await openTempStore()
    const roomIndex = await startTestIndex(store)
    await recordRoom(store, 'r1')
    expect(await roomIndex.waitFor(await store.head(), 120_000)).toBe(true)
    expect(getPageItems(roomIndex.listRooms({ limit: 9 }))).toHaveLength(1)
    expect(await roomIndex.waitFor((await store.head()) + 1n, 20)).toBe(false)
    expect(await roomIndex.waitFor(-1n, 0)).toBe(true)

    const pendingWait = roomIndex.waitFor((await store.head()) + 2n, 120_000)
    await recordRoom(store, 'r2')
    await recordRoom(store, 'r3')
    expect(await pendingWait).toBe(true)
  })

  it('advances its position past events that are not in a room stream', async () => {
    const store = await openTempStore()
    await recordRoom(store, 'r1')
    await store.append('callbackKept-x', [roomEvent(updated('x', {}), 0)], 'any')
    await store.append('roomHistory-r1', [roomEvent(updated('r1', {}), 0)], 'any')
    const roomIndex = await startTestIndex(store)
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.status()).toEqual({ position: 3n, caughtUp: true })
    expect(getPageItems(roomIndex.listRooms({ limit: 9 }))).toHaveLength(1)
  })

  it('removes only the room whose stream was deleted from the store', async () => {
    const memoryStore = createMemoryStore()
    const storeWithDeletion: EventStore = {
      ...memoryStore,
      async *follow(options) {
        for await (const batch of memoryStore.follow(options)) {
          yield batch.events.some(({ stream }) => stream === 'room-r2') ? { ...batch, deleted: ['room-r1'] } : batch
        }
      },
    }
    await recordRoom(memoryStore, 'r1')
    const roomIndex = await startTestIndex(storeWithDeletion)
    await waitUntilCaughtUp(roomIndex)
    await recordRoom(memoryStore, 'r2')
    await waitUntilCaughtUp(roomIndex)
    expect(getPageItems(roomIndex.listRooms({ limit: 9 })).map(({ roomId }) => roomId)).toEqual(['r2'])
  })

  it('returns empty lists for an empty log', async () => {
    const roomIndex = await startTestIndex(await openTempStore())
    await waitUntilCaughtUp(roomIndex)
    await eventually(() => roomIndex.status().caughtUp)
    expect(roomIndex.listRooms({ limit: 9 })).toEqual({ items: [], nextCursor: null })
    expect(roomIndex.listOperations({ limit: 9 })).toEqual({ items: [], nextCursor: null })
    expect(roomIndex.ownerships('anna', { limit: 9 })).toEqual({ items: [], nextCursor: null })
  })

  it('logs store failures and resumes without missing events', async () => {
    const memoryStore = createMemoryStore()
    let failuresLeft = 3
    const flakyStore: EventStore = {
      ...memoryStore,
      async *follow(options) {
        for await (const batch of memoryStore.follow(options)) {
          const [first, second] = batch.events
          if (failuresLeft > 0 && first && second) {
            failuresLeft -= 1
            yield { events: [first, second], position: second.position, caughtUp: false }
            throw new Error('the line broke')
          }
          yield batch
        }
      },
    }
    for (let n = 0; n < 20; n += 1) {
      await recordRoom(memoryStore, `r${n}`)
    }
    const roomIndex = await startTestIndex(flakyStore, { batchSize: 2 })
    await waitUntilCaughtUp(roomIndex)
    expect(getPageItems(roomIndex.listRooms({ limit: 99 }))).toHaveLength(20)
    expect(roomIndex.messages.filter((message) => message.includes('the line broke'))).toHaveLength(3)
  })

  it('reports a room with an event of a newer schema version, and indexes the other rooms', async () => {
    const store = createMemoryStore()
    const roomIndex = await startTestIndex(store, { batchSize: 1 })
    await recordRoom(store, 'r1')
    await record(store, 'r2', roomEvent(created('r2', 'anna'), 0, { schema: 2 }))
    const position = String(await store.head())
    await recordRoom(store, 'r3')
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.messages).toEqual([expect.stringMatching(/room-r2 .*Upgrade Room Ledger/)])
    expect(
      getPageItems(roomIndex.listRooms({ limit: 9 }))
        .map(({ roomId }) => roomId)
        .toSorted(),
    ).toEqual(['r1', 'r3'])
    expect(roomIndex.listStreamProblems(9)).toMatchObject([{ stream: 'room-r2', kind: 'unreadable', position }])
  })

  it('aborts a failed subscription before it opens the next one, and counts the failures', async () => {
    const memoryStore = createMemoryStore()
    const steps: string[] = []
    const store: EventStore = {
      ...memoryStore,
      follow: (options) => {
        steps.push('subscribe')
        // Use a listener. Without one, a signal from `AbortSignal.any` can miss an abort whose source has been garbage collected.
        options?.signal?.addEventListener('abort', () => steps.push('abort'))
        return memoryStore.follow(options)
      },
      last: () => Promise.reject(new Error('the line broke')),
    }
    await recordRoom(store, 'r1')
    const roomIndex = await startTestIndex(store)
    await eventually(() => steps.length >= 5)
    expect(steps.slice(0, 5)).toEqual(['subscribe', 'abort', 'subscribe', 'abort', 'subscribe'])
    expect(roomIndex.status().caughtUp).toBe(false)
    expect(roomIndex.failures()).toBeGreaterThanOrEqual(2)
  })

  it('stops when the event store is closed, and resolves pending waitFor calls to false', async () => {
    const store = createMemoryStore()
    const roomIndex = await startTestIndex(store)
    await waitUntilCaughtUp(roomIndex)
    await store.close()
    await eventually(() => roomIndex.messages.length > 0)
    const pendingWait = roomIndex.waitFor(99n, 600_000)
    await roomIndex.stop()
    expect(await pendingWait).toBe(false)
    await roomIndex.stop()
  })

  it('subscribes only once when started twice', async () => {
    const memoryStore = createMemoryStore()
    let subscriptions = 0
    const store: EventStore = { ...memoryStore, follow: (options) => ((subscriptions += 1), memoryStore.follow(options)) }
    const roomIndex = await openRoomIndex({ file: `${createTempDirectory()}/directory.db`, store })
    await Promise.all([roomIndex.start(), roomIndex.start()])
    await waitUntilCaughtUp(roomIndex)
    expect(subscriptions).toBe(1)
    await roomIndex.stop()
    await roomIndex.start()
    expect(subscriptions).toBe(1)
  })
})
