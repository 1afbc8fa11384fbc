import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { AggregateStore, type EventStore } from '../../src/index.js'
import { addOne, createSumStore, withoutDuplicateReports, withReadLog } from './aggregate-fixture.js'
import { createMemoryStore } from '../support/memory-store.js'
import { appendOk, collect, numberedEvent, numberedEvents } from '../support/store-fixture.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

describe('the aggregate cache', () => {
  it('reads only the events that other writers have added to a cached stream', async () => {
    const { store, readRevisions } = withReadLog(createMemoryStore())
    const handler = createSumStore(store)
    await appendOk(store, 'sum-1', numberedEvents(5_000))
    expect(await handler.load('sum-1')).toMatchObject({ revision: 4_999 })
    readRevisions.length = 0
    await appendOk(store, 'sum-1', [numberedEvent(1)])
    expect(await handler.load('sum-1')).toMatchObject({ revision: 5_000, state: { total: 12_497_501 } })
    await handler.handle('sum-1', addOne())
    expect(await handler.load('sum-1')).toMatchObject({ revision: 5_001 })
    expect(readRevisions).toEqual([5_000])
  })

  it('reads a stream once for concurrent loads', async () => {
    const { store, readRevisions } = withReadLog(createMemoryStore())
    await appendOk(store, 'sum-1', numberedEvents(100))
    const handler = createSumStore(store)
    const results = await Promise.all(Array.from({ length: 10 }, () => handler.load('sum-1')))
    expect(results.every(({ revision }) => revision === 99)).toBe(true)
    expect(readRevisions).toHaveLength(100)
  })

  it.each([
    { name: 'has room for one state', options: { maxWeight: 1 } },
    { name: 'is smaller than one state', options: { maxWeight: 1, weigh: () => 2 } },
  ])('still loads the correct state when the cache $name', async ({ options }) => {
    const handler = createSumStore(createMemoryStore(), options)
    for (let n = 0; n < 10; n += 1) {
      await handler.handle(`sum-${n % 3}`, addOne())
    }
    expect(await handler.load('sum-0')).toMatchObject({ state: { total: 4 }, revision: 3 })
    expect(await handler.load('sum-2')).toMatchObject({ state: { total: 3 }, revision: 2 })
  })

  it.each([
    { reportsDuplicates: true, verifyAuthor: true },
    { reportsDuplicates: false, verifyAuthor: true },
    { reportsDuplicates: false, verifyAuthor: false },
  ])(
    'stays consistent with the store when several processes write (reportsDuplicates: $reportsDuplicates, verifyAuthor: $verifyAuthor)',
    async ({ reportsDuplicates, verifyAuthor }) => {
      const step = fc.record({
        process: fc.nat(2),
        stream: fc.nat(1),
        action: fc.constantFrom('add', 'repeat', 'load'),
        id: fc.integer({ min: 0, max: 6 }),
        isNew: fc.boolean(),
      })
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 30 }), fc.integer({ min: 1, max: 4 }), async (steps, maxWeight) => {
          const store = reportsDuplicates ? createMemoryStore() : withoutDuplicateReports(createMemoryStore())
          const processes = [0, 1, 2].map(() => createSumStore(store, { maxWeight }))
          await Promise.all(
            steps.map(async ({ process, stream, action, id, isNew }) => {
              const handler = processes[process]!
              if (action === 'load') {
                return handler.load(`sum-${stream}`)
              }
              return handler.handle(`sum-${stream}`, addOne(action === 'repeat' ? `id ${id}` : randomUUID()), { verifyAuthor, isNew })
            }),
          )
          for (const stream of ['sum-0', 'sum-1']) {
            const ids = (await collect(store.readStream(stream))).map(({ id }) => id)
            expect(new Set(ids).size).toBe(ids.length)
            for (const handler of processes) {
              expect((await handler.load(stream)).state).toEqual({ total: ids.length, ids })
            }
          }
        }),
        { numRuns: scaleCaseCount(1_000) },
      )
    },
  )
})

describe('the aggregate cache when events are rewritten', () => {
  /**
   * Creates a stream with one event. Calling `rewrite` changes that event's number from 1 to 10. `during.hook` runs at the end of each read
   * and append.
   */
  const setUp = async () => {
    const memoryStore = createMemoryStore()
    await appendOk(memoryStore, 'sum-a', [numberedEvent(1)], 'noStream')
    let isRewritten = false
    const during = { hook: (): void => undefined }
    const store: EventStore = withRawView({
      ...memoryStore,
      readStream: async function* (stream, options) {
        for await (const event of memoryStore.readStream(stream, options)) {
          yield isRewritten && event.revision === 0 ? { ...event, data: { n: 10 } } : event
        }
        during.hook()
      },
      append: (...args) => memoryStore.append(...args).finally(during.hook),
    })
    const handler = createSumStore(store)
    const rewrite = (): void => {
      during.hook = () => undefined
      isRewritten = true
      store.invalidation.invalidate(['sum-a'])
      // Another request notices the rewrite first.
      void handler.load('sum-b')
    }
    return { handler, rewrite, during, total: async () => (await handler.load('sum-a')).state.total }
  }

  it('evicts the cached state', async () => {
    const { rewrite, total } = await setUp()
    expect(await total()).toBe(1)
    rewrite()
    expect(await total()).toBe(10)
  })

  it('does not cache the result of an in-flight read', async () => {
    const { rewrite, during, total } = await setUp()
    during.hook = rewrite
    await total()
    expect(await total()).toBe(10)
  })

  it('does not cache the result of an in-flight append', async () => {
    const { handler, rewrite, during, total } = await setUp()
    await total()
    during.hook = rewrite
    await handler.handle('sum-a', () => ({ events: [numberedEvent(2)], result: undefined }))
    expect(await total()).toBe(12)
  })
})

it('caches a state that is heavier than the whole cache, instead of reading its stream for every command', async () => {
  const store = createMemoryStore()
  await store.append('long', [{ id: 'e1', type: 'Added', data: {}, metadata: {} }], 'any')
  const aggregates = new AggregateStore({ store, initialState: () => ({}), evolve: () => ({}), weigh: () => 101, maxWeight: 100 })

  expect((await aggregates.load('long')).state).toBe((await aggregates.load('long')).state)
})
