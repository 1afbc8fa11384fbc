import { describe, expect, it, vi } from 'vitest'
import { AggregateStore, ConcurrencyExhaustedError, StoreUnavailableError } from '../../src/index.js'
import { addOne, createSumStore, evolve, withInterference, type Sum } from './aggregate-fixture.js'
import { createMemoryStore } from '../support/memory-store.js'
import { appendOk, collect, getEventNumbers, numberedEvent, numberedEvents } from '../support/store-fixture.js'

describe('a command run by AggregateStore', () => {
  it('runs against the current state, and returns the appended IDs and the new state', async () => {
    const store = createMemoryStore()
    await appendOk(store, 'sum-1', [numberedEvent(4), numberedEvent(5)])
    const outcome = await createSumStore(store).handle('sum-1', ({ total }, revision) => ({
      events: [numberedEvent(10), numberedEvent(20)],
      result: { total, revision },
    }))
    expect(outcome).toMatchObject({ result: { total: 9, revision: 1 }, state: { total: 39 }, revision: 3, position: 4n })
    expect(outcome.appended).toEqual((await collect(store.readStream('sum-1'))).slice(2).map(({ id }) => id))
  })

  it('creates a stream that does not exist', async () => {
    const outcome = await createSumStore(createMemoryStore()).handle('sum-1', (state, revision) => ({
      events: [numberedEvent(1)],
      result: { state, revision },
    }))
    expect(outcome).toMatchObject({ result: { state: { total: 0 }, revision: -1 }, revision: 0, state: { total: 1 } })
  })

  it('returns the current state when the command produces no events', async () => {
    const store = createMemoryStore()
    const handler = createSumStore(store)
    expect(await handler.handle('sum-1', () => ({ events: [], result: 'refused' }))).toMatchObject({
      result: 'refused',
      revision: -1,
      position: -1n,
      appended: [],
    })
    const { position } = await appendOk(store, 'sum-1', numberedEvents(3))
    expect(await handler.handle('sum-1', () => ({ events: [], result: 'refused' }))).toMatchObject({
      revision: 2,
      position,
      appended: [],
      state: { total: 3 },
    })
    expect(await store.head()).toBe(position)
  })

  it('is retried after a conflict with another writer', async () => {
    const store = createMemoryStore()
    let conflictsLeft = 3
    const handler = createSumStore(
      withInterference(store, async (stream) => conflictsLeft-- > 0 && appendOk(store, stream, [numberedEvent(100)])),
    )
    const outcome = await handler.handle('sum-1', addOne())
    expect(outcome).toMatchObject({ result: 300, revision: 3, state: { total: 301 } })
    expect(getEventNumbers(await collect(store.readStream('sum-1')))).toEqual([100, 100, 100, 1])
  })

  it('throws ConcurrencyExhaustedError after maxAttempts conflicts', async () => {
    const store = createMemoryStore()
    const handler = createSumStore(
      withInterference(store, (stream) => appendOk(store, stream, [numberedEvent(100)])),
      { maxAttempts: 5 },
    )
    const command = handler.handle('sum-1', addOne())
    await expect(command).rejects.toThrow(ConcurrencyExhaustedError)
    await expect(command).rejects.toThrow(StoreUnavailableError)
    expect(getEventNumbers(await collect(store.readStream('sum-1')))).toEqual([100, 100, 100, 100, 100])
  })

  it('reports no appended events, and uses the stored event, if another process has already written the same event ID', async () => {
    const store = createMemoryStore()
    const handler = createSumStore(
      withInterference(store, (stream, [pendingEvent]) =>
        appendOk(store, stream, [numberedEvent(7, { id: pendingEvent!.id }), numberedEvent(8)], 'noStream'),
      ),
    )
    const outcome = await handler.handle('sum-1', addOne())
    expect(outcome).toMatchObject({ appended: [], state: { total: 15 }, revision: 1 })
    expect(await handler.load('sum-1')).toMatchObject({ state: { total: 15 }, revision: 1 })
  })

  it('is serialized with other commands on the same stream, without conflicts or lost writes', async () => {
    const store = createMemoryStore()
    const handler = createSumStore(store, { maxAttempts: 1 })
    const outcomes = await Promise.all(Array.from({ length: 50 }, () => handler.handle('sum-1', addOne())))
    expect(outcomes.map(({ result }) => result)).toEqual(Array.from({ length: 50 }, (_, n) => n))
  })

  it('does not block later commands when its decide function throws', async () => {
    const handler = createSumStore(createMemoryStore())
    const failingCommand = handler.handle('sum-1', () => {
      throw new Error('a defect')
    })
    const nextCommand = handler.handle('sum-1', addOne())
    await expect(failingCommand).rejects.toThrow('a defect')
    expect(await nextCommand).toMatchObject({ state: { total: 1 } })
  })
})

describe("AggregateStore when the aggregate's code throws", () => {
  const bug = new TypeError('cannot read properties of undefined')

  it.each([{ isNew: false }, { isNew: true }])(
    'rejects the command when the decide function throws before the stream is read (isNew: $isNew)',
    async ({ isNew }) => {
      const store = createMemoryStore()
      const handler = createSumStore(store)
      if (!isNew) {
        await handler.handle('sum-1', addOne())
      }
      const head = await store.head()
      const decide = vi.fn<ReturnType<typeof addOne>>(addOne()).mockImplementationOnce(() => {
        throw bug
      })
      await expect(handler.handle('sum-1', decide, { isNew })).rejects.toBe(bug)
      expect(await store.head()).toBe(head)
    },
  )

  it('rejects the command if applying the appended events throws, but still includes those events in the next load', async () => {
    const failingEvolve = vi.fn<typeof evolve>(evolve).mockImplementationOnce(() => {
      throw bug
    })
    const handler = new AggregateStore<Sum>({
      store: createMemoryStore(),
      initialState: () => ({ total: 0, ids: [] }),
      evolve: failingEvolve,
    })
    await expect(handler.handle('sum-1', addOne())).rejects.toBe(bug)
    expect(await handler.load('sum-1')).toMatchObject({ state: { total: 1 }, revision: 0 })
  })
})

describe('an append whose outcome is unknown', () => {
  it.each([{ written: true }, { written: false }])(
    'stores the event exactly once after a retry (first attempt written: $written)',
    async ({ written }) => {
      const store = createMemoryStore()
      let shouldFail = true
      const handler = createSumStore({
        ...store,
        append: async (...args) => {
          if (!shouldFail || written) {
            const result = await store.append(...args)
            if (!shouldFail) {
              return result
            }
          }
          shouldFail = false
          throw new StoreUnavailableError('the connection is gone')
        },
      })
      const decide = addOne('0b0f2a1e-0000-4000-8000-000000000001')
      await expect(handler.handle('sum-1', decide)).rejects.toThrow(StoreUnavailableError)
      expect(await handler.handle('sum-1', decide)).toMatchObject({ state: { total: 1 }, revision: 0 })
      expect(await collect(store.readStream('sum-1'))).toHaveLength(1)
    },
  )
})
