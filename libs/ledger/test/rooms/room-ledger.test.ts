import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import type { EventStore } from '#store'
import { decideObservation, decideRequest, type OperationCommand } from '#room'
import { deriveId } from '../../src/common/envelope.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'

const command: OperationCommand = {
  operationId: 'operation-1',
  requestId: '6f1f0d4e-2f0b-5d0a-8c39-5f2b8f6f8e01',
  kind: 'destroy-room',
  roomId: 'shared',
  parameters: {},
  requestedBy: { kind: 'apiKey', id: 'dashboard' },
}
const decideDestroy = (state: Parameters<typeof decideRequest>[0]) => {
  const decision = decideRequest(state, command)
  return decision.ok ? decision.events : []
}

/** Blocks appends until `callers` of them are waiting, so that all of them are based on the same state. */
const withBarrier = (store: EventStore, callers: number): EventStore => {
  const waiting: (() => void)[] = []
  return {
    ...store,
    append: async (...args) => {
      if (waiting.length < callers) {
        await new Promise<void>((resolve) => {
          waiting.push(resolve)
          if (waiting.length === callers) {
            for (const release of waiting) {
              release()
            }
          }
        })
      }
      return store.append(...args)
    },
  }
}

describe('a service instance that shares its store with other instances', () => {
  it('stores an event only once if another instance appends it concurrently, and only one of them reports the write', async () => {
    const memoryStore = createMemoryStore()
    const store = withBarrier(memoryStore, 2)
    const now = () => new Date().toISOString()
    const instances = [createRoomLedger(store, { sdkAppId: 1, now }), createRoomLedger(store, { sdkAppId: 1, now })]

    const results = await Promise.all(instances.map((instance) => instance.record('shared', decideDestroy)))

    expect(results.map(({ appended }) => appended.length).toSorted()).toEqual([0, 1])
    expect((await Array.fromAsync(memoryStore.readStream('room-shared'))).map(({ id }) => id)).toEqual([command.requestId])
    expect(results[0]!.state).toEqual(results[1]!.state)
  })

  it('runs the decision function again after a write conflict and returns the new result', async () => {
    const store = withBarrier(createMemoryStore(), 2)
    const now = () => new Date().toISOString()
    const recordRequest = (operationId: string) =>
      createRoomLedger(store, { sdkAppId: 1, now }).record('shared', (state) => {
        const decision = decideRequest(state, { ...command, operationId, requestId: deriveId('request', operationId) })
        return { events: decision.ok ? decision.events : [], result: { earlierOperations: state.operations.length } }
      })

    const outcomes = await Promise.all([recordRequest('first'), recordRequest('second')])

    expect(outcomes.map(({ result }) => result.earlierOperations).toSorted()).toEqual([0, 1])
  })
})

describe('recording events', () => {
  it('adds a life number to facts but not to API requests, and increases the number when the room is re-created', async () => {
    const memoryStore = createMemoryStore()
    const ledger = createRoomLedger(memoryStore, { sdkAppId: 1, now: () => new Date().toISOString() })
    const observe = (exists: boolean) => ({
      roomId: 'lives',
      exists,
      sentAt: new Date(Date.now() + 10_000 * count++).toISOString(),
      eventId: (name: string) => deriveId(name, String(exists), count),
    })
    let count = 1

    for (const exists of [true, false, true]) {
      await ledger.record('lives', (state) => decideObservation(state, observe(exists)))
    }
    await ledger.record('lives', decideDestroy)

    const storedEvents = await Array.fromAsync(memoryStore.readStream('room-lives'))
    expect(storedEvents.map(({ type, metadata }) => [type, metadata['life']])).toEqual([
      ['RoomObserved', 1],
      ['RoomDestroyed', 1],
      ['RoomObserved', 1],
      ['RoomObserved', 2],
      ['RoomDestructionRequested', undefined],
    ])
  })
})

describe('the position that reads wait for', () => {
  it('starts over when the server is restored from a backup, but not when caches are invalidated', () => {
    const store = { ...createMemoryStore(), logReplacements: { count: 0, check: async () => undefined } }
    const ledger = createRoomLedger(store)
    ledger.noteWrittenPosition(90n)
    store.invalidation.invalidate('all')
    expect(ledger.lastWrittenPosition()).toBe(90n)

    store.logReplacements.count += 1
    expect(ledger.lastWrittenPosition()).toBe(-1n)

    ledger.noteWrittenPosition(40n)
    ledger.noteWrittenPosition(30n)
    expect(ledger.lastWrittenPosition()).toBe(40n)
  })
})
