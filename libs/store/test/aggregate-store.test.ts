import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import {
  ConcurrencyExhaustedError,
  AggregateStore,
  StoreUnavailableError,
  type EventStore,
  type EventToAppend,
  type RecordedEvent,
  type VersionedState,
} from '../src/index.js'
import { createMemoryStore } from './memory-store.js'
import { appendOk, collect, numberedEvent, numberedEvents, getEventNumbers } from './store-fixture.js'
import { casesOf } from '../../../test/support/random-cases.js'

interface Sum {
  readonly total: number
  readonly ids: readonly string[]
}
const evolve = (state: Sum, events: readonly RecordedEvent[]): Sum => ({
  total: events.reduce((total, { data }) => total + Number(data['n']), state.total),
  ids: [...state.ids, ...events.map(({ id }) => id)],
})
const handlerOn = (store: EventStore, options: { maxWeight?: number; weigh?: (state: Sum) => number; maxAttempts?: number } = {}) =>
  new AggregateStore<Sum>({ store, initialState: () => ({ total: 0, ids: [] }), evolve, ...options })

const addOne =
  (id: string = randomUUID()) =>
  ({ total, ids }: Sum) => ({ events: ids.includes(id) ? [] : [numberedEvent(1, { id })], result: total })

/** Wraps a store so that `interfere` runs just before each append. */
const withInterference = (
  store: EventStore,
  interfere: (stream: string, events: readonly EventToAppend[]) => Promise<unknown>,
): EventStore => ({
  ...store,
  append: async (stream, events, expected) => {
    await interfere(stream, events)
    return store.append(stream, events, expected)
  },
})
/** Behaves like EventStoreDB, which responds to a repeated append exactly as it did to the first. */
const hidingDuplicates = (store: EventStore): EventStore => ({
  ...store,
  append: async (...args) => {
    const result = await store.append(...args)
    return result.ok ? { ...result, idempotent: 'unknown' } : result
  },
})
const counting = (store: EventStore) => {
  const read: number[] = []
  return {
    read,
    store: {
      ...store,
      readStream: async function* (...args: Parameters<EventStore['readStream']>) {
        for await (const item of store.readStream(...args)) {
          read.push(item.revision)
          yield item
        }
      },
    },
  }
}

describe('a command run by AggregateStore', () => {
  it('runs against the current state, and returns the appended IDs and the new state', async () => {
    const store = createMemoryStore()
    await appendOk(store, 'sum-1', [numberedEvent(4), numberedEvent(5)])
    const handled = await handlerOn(store).handle('sum-1', ({ total }, revision) => ({
      events: [numberedEvent(10), numberedEvent(20)],
      result: { total, revision },
    }))
    expect(handled).toMatchObject({ result: { total: 9, revision: 1 }, state: { total: 39 }, revision: 3, position: 4n })
    expect(handled.appended).toEqual((await collect(store.readStream('sum-1'))).slice(2).map(({ id }) => id))
  })

  it('creates a stream that does not exist', async () => {
    const handled = await handlerOn(createMemoryStore()).handle('sum-1', (state, revision) => ({
      events: [numberedEvent(1)],
      result: { state, revision },
    }))
    expect(handled).toMatchObject({ result: { state: { total: 0 }, revision: -1 }, revision: 0, state: { total: 1 } })
  })

  it('returns the current state when the command produces no events', async () => {
    const store = createMemoryStore()
    const handler = handlerOn(store)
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
    let others = 3
    const handler = handlerOn(withInterference(store, async (stream) => others-- > 0 && appendOk(store, stream, [numberedEvent(100)])))
    const handled = await handler.handle('sum-1', addOne())
    expect(handled).toMatchObject({ result: 300, revision: 3, state: { total: 301 } })
    expect(getEventNumbers(await collect(store.readStream('sum-1')))).toEqual([100, 100, 100, 1])
  })

  it('throws ConcurrencyExhaustedError after maxAttempts conflicts', async () => {
    const store = createMemoryStore()
    const handler = handlerOn(
      withInterference(store, (stream) => appendOk(store, stream, [numberedEvent(100)])),
      { maxAttempts: 5 },
    )
    const giving = handler.handle('sum-1', addOne())
    await expect(giving).rejects.toThrow(ConcurrencyExhaustedError)
    await expect(giving).rejects.toThrow(StoreUnavailableError)
    expect(getEventNumbers(await collect(store.readStream('sum-1')))).toEqual([100, 100, 100, 100, 100])
  })

  it("uses the other process's event, and reports nothing as appended, if another process wrote the same event ID", async () => {
    const store = createMemoryStore()
    const handler = handlerOn(
      withInterference(store, (stream, [mine]) =>
        appendOk(store, stream, [numberedEvent(7, { id: mine!.id }), numberedEvent(8)], 'noStream'),
      ),
    )
    const handled = await handler.handle('sum-1', addOne())
    expect(handled).toMatchObject({ appended: [], state: { total: 15 }, revision: 1 })
    expect(await handler.load('sum-1')).toMatchObject({ state: { total: 15 }, revision: 1 })
  })

  it('serializes concurrent commands on one stream without conflicts or lost writes', async () => {
    const store = createMemoryStore()
    const handler = handlerOn(store, { maxAttempts: 1 })
    const handled = await Promise.all(Array.from({ length: 50 }, () => handler.handle('sum-1', addOne())))
    expect(handled.map(({ result }) => result)).toEqual(Array.from({ length: 50 }, (_, n) => n))
  })

  it('does not block later commands when its decide function throws', async () => {
    const handler = handlerOn(createMemoryStore())
    const broken = handler.handle('sum-1', () => {
      throw new Error('a defect')
    })
    const next = handler.handle('sum-1', addOne())
    await expect(broken).rejects.toThrow('a defect')
    expect(await next).toMatchObject({ state: { total: 1 } })
  })
})

describe("AggregateStore when the aggregate's code throws", () => {
  const bug = new TypeError('cannot read properties of undefined')

  it.each([{ isNew: false }, { isNew: true }])(
    'rejects the command when the decide function throws before the stream is read (isNew: $isNew)',
    async ({ isNew }) => {
      const store = createMemoryStore()
      const handler = handlerOn(store)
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

  it('rejects the command if updating the state throws after the append, but includes the events in the next load', async () => {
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

describe('the isNew hint', () => {
  it('creates the stream without reading it', async () => {
    const { store, read } = counting(createMemoryStore())
    let readings = 0
    const handler = handlerOn({
      ...store,
      readStream: (...args) => {
        readings += 1
        return store.readStream(...args)
      },
    })
    const handled = await handler.handle('sum-1', addOne(), { isNew: true })
    expect(handled).toMatchObject({ result: 0, revision: 0, state: { total: 1 } })
    expect([readings, read]).toEqual([0, []])
  })

  it('falls back to the stored state if the stream already exists', async () => {
    const store = createMemoryStore()
    await appendOk(store, 'sum-1', numberedEvents(3))
    const handled = await handlerOn(store).handle('sum-1', addOne(), { isNew: true })
    expect(handled).toMatchObject({ result: 3, revision: 3, state: { total: 4 } })
  })

  it('appends nothing if the stream already starts with the same event', async () => {
    const store = createMemoryStore()
    const id = randomUUID()
    const begin = ({ ids }: Sum) => ({
      events: ids.includes(id) ? [] : [numberedEvent(1, { id, metadata: { salt: randomUUID() } })],
      result: '',
    })
    await handlerOn(store).handle('sum-1', begin, { isNew: true })
    await appendOk(store, 'sum-1', [numberedEvent(10)])
    const handled = await handlerOn(store).handle('sum-1', begin, { isNew: true })
    expect(handled).toMatchObject({ appended: [], revision: 1, state: { total: 11 } })
  })
})

describe('an append whose outcome is unknown', () => {
  it.each([{ written: true }, { written: false }])(
    'stores the event exactly once after a retry (first attempt written: $written)',
    async ({ written }) => {
      const store = createMemoryStore()
      let failing = true
      const handler = handlerOn({
        ...store,
        append: async (...args) => {
          if (!failing || written) {
            const result = await store.append(...args)
            if (!failing) {
              return result
            }
          }
          failing = false
          throw new StoreUnavailableError('the connection is gone')
        },
      })
      const once = addOne('0b0f2a1e-0000-4000-8000-000000000001')
      await expect(handler.handle('sum-1', once)).rejects.toThrow(StoreUnavailableError)
      expect(await handler.handle('sum-1', once)).toMatchObject({ state: { total: 1 }, revision: 0 })
      expect(await collect(store.readStream('sum-1'))).toHaveLength(1)
    },
  )
})

describe('the aggregate cache', () => {
  it('reads only the events that other writers have added to a cached stream', async () => {
    const { store, read } = counting(createMemoryStore())
    const handler = handlerOn(store)
    await appendOk(store, 'sum-1', numberedEvents(5_000))
    expect(await handler.load('sum-1')).toMatchObject({ revision: 4_999 })
    read.length = 0
    await appendOk(store, 'sum-1', [numberedEvent(1)])
    expect(await handler.load('sum-1')).toMatchObject({ revision: 5_000, state: { total: 12_497_501 } })
    await handler.handle('sum-1', addOne())
    expect(await handler.load('sum-1')).toMatchObject({ revision: 5_001 })
    expect(read).toEqual([5_000])
  })

  it('reads a stream once for concurrent loads', async () => {
    const { store, read } = counting(createMemoryStore())
    await appendOk(store, 'sum-1', numberedEvents(100))
    const handler = handlerOn(store)
    const loaded = await Promise.all(Array.from({ length: 10 }, () => handler.load('sum-1')))
    expect(loaded.every(({ revision }) => revision === 99)).toBe(true)
    expect(read).toHaveLength(100)
  })

  it.each([
    { name: 'has room for one state', options: { maxWeight: 1 } },
    { name: 'has room for no state', options: { maxWeight: 1, weigh: () => 2 } },
  ])('still loads the correct state when the cache $name', async ({ options }) => {
    const handler = handlerOn(createMemoryStore(), options)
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
        fc.asyncProperty(fc.array(step, { maxLength: 30 }), fc.integer({ min: 1, max: 4 }), async (steps, maxWeight) => {
          const store = reportsDuplicates ? createMemoryStore() : hidingDuplicates(createMemoryStore())
          const processes = [0, 1, 2].map(() => handlerOn(store, { maxWeight }))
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
        { numRuns: casesOf(1_000) },
      )
    },
  )
})

describe('a compacted state', () => {
  interface Known extends Sum {
    /** The number of IDs that compaction has removed. */
    readonly dropped: number
  }
  class PastNeeded extends Error {}
  const start: Known = { total: 0, ids: [], dropped: 0 }
  const compaction = {
    compact: ({ ids, dropped, total }: Known): Known => ({ total, ids: ids.slice(-2), dropped: dropped + Math.max(0, ids.length - 2) }),
    isCompacted: ({ dropped }: Known) => dropped > 0,
    needsFullState: (error: unknown) => error instanceof PastNeeded,
  }
  /** Adds 1 unless the ID is already in the stream. Checking that requires the full state. */
  const addOnce = (id: string) => (state: Known) => {
    if (state.ids.includes(id)) {
      return { events: [], result: 'known' }
    }
    if (state.dropped > 0) {
      throw new PastNeeded()
    }
    return { events: [numberedEvent(1, { id })], result: 'new' }
  }
  const open = (store: EventStore, more: object = {}) =>
    new AggregateStore<Known>({
      store,
      initialState: () => start,
      evolve: (state, events) => ({ ...evolve(state, events), dropped: state.dropped }),
      compaction: { ...compaction, ...more },
    })
  const ids = Array.from({ length: 6 }, () => randomUUID())
  const filled = async (): Promise<EventStore> => {
    const store = createMemoryStore()
    for (const id of ids) {
      await appendOk(store, 's', [numberedEvent(1, { id })], 'any')
    }
    return store
  }

  it('is replaced by the full state when a command needs history that compaction removed', async () => {
    const handler = open(await filled())
    expect((await handler.load('s')).state).toMatchObject({ total: 6, dropped: 0 })
    expect((await handler.load('s')).state).toMatchObject({ total: 6, dropped: 4 })
    expect(await handler.handle('s', addOnce(ids[0]!))).toMatchObject({ result: 'known', appended: [], state: { ids } })
    expect(await handler.handle('s', addOnce(randomUUID()))).toMatchObject({ result: 'new', state: { total: 7 } })
  })

  it('is used without reading the whole stream if beforeFullLoad finds the missing information', async () => {
    const { store, read } = counting(await filled())
    const handler = open(store)
    await handler.load('s')
    read.length = 0
    let isKnown = false
    const decide = (state: Known) => (isKnown ? { events: [], result: 'learnt' } : addOnce(ids[0]!)(state))
    expect(await handler.handle('s', decide, { beforeFullLoad: async () => (isKnown = true) })).toMatchObject({ result: 'learnt' })
    expect(read).toEqual([])
  })

  it('is loaded from a snapshot, or rebuilt from the stream if the snapshot is newer than the stream', async () => {
    const { store, read } = counting(await filled())
    const snapshotAt = (revision: number) => () => ({
      state: { total: revision + 1, ids: [], dropped: revision + 1 },
      revision,
      position: 0n,
    })
    expect(await open(store, { loadSnapshot: snapshotAt(3) }).loadFull('s')).toMatchObject({ state: { total: 6, dropped: 0 } })
    read.length = 0
    expect(await open(store, { loadSnapshot: snapshotAt(3) }).load('s')).toMatchObject({ state: { total: 6 }, revision: 5 })
    expect(read).toEqual([4, 5])
    const add = ({ total }: Known) => ({ events: [numberedEvent(1)], result: total })
    expect(await open(store, { loadSnapshot: snapshotAt(40) }).handle('s', add)).toMatchObject({ result: 6, revision: 6 })
  })

  it('is not returned by loadFull, even after the cache is invalidated and reloaded from a snapshot', async () => {
    const store = createMemoryStore()
    for (const id of ids.slice(0, 2)) {
      await appendOk(store, 's', [numberedEvent(1, { id })], 'any')
    }
    let file = 'first'
    const handler = new AggregateStore<Known>({
      store,
      initialState: () => start,
      evolve: (state, events) => ({ ...evolve(state, events), dropped: state.dropped }),
      cacheEpoch: () => file,
      compaction: {
        ...compaction,
        loadSnapshot: () => (file === 'first' ? undefined : { state: { total: 1, ids: [], dropped: 1 }, revision: 0, position: 0n }),
      },
    })
    await handler.load('s')
    file = 'second'
    expect((await handler.loadFull('s')).state).toEqual({ total: 2, ids: ids.slice(0, 2), dropped: 0 })
  })
})

describe('the aggregate cache when events are rewritten', () => {
  /** A stream with one event whose number `rewrite` changes from 1 to 10. `during.hook` runs at the end of each read and append. */
  const setUp = async () => {
    const memory = createMemoryStore()
    await appendOk(memory, 'sum-a', [numberedEvent(1)], 'noStream')
    let rewriteVersion = 0
    const during = { hook: (): void => undefined }
    const store: EventStore = {
      ...memory,
      rewriteVersion: () => rewriteVersion,
      readStream: async function* (stream, options) {
        for await (const recorded of memory.readStream(stream, options)) {
          yield rewriteVersion > 0 && recorded.revision === 0 ? { ...recorded, data: { n: 10 } } : recorded
        }
        during.hook()
      },
      append: (...args) => memory.append(...args).finally(during.hook),
    }
    const handler = handlerOn(store)
    const rewrite = (): void => {
      during.hook = () => undefined
      rewriteVersion += 1
      // Another request notices the rewrite first.
      void handler.load('sum-b')
    }
    return { handler, rewrite, during, total: async () => (await handler.load('sum-a')).state.total }
  }

  it('evicts all cached states', async () => {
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

describe('a command that starts from a guessed state', () => {
  it('stores each event once and loads the correct state, even if the guessed state is outdated', async () => {
    const steps = fc.array(fc.record({ event: fc.nat(7), guess: fc.nat() }), { minLength: 1, maxLength: 20 })
    const property = fc.asyncProperty(steps, async (commands) => {
      const store = hidingDuplicates(createMemoryStore())
      const ids = Array.from({ length: 8 }, () => randomUUID())
      const pastStates: (VersionedState<Sum> | 'empty')[] = ['empty']
      for (const { event, guess } of commands) {
        const guessState = () => pastStates[guess % pastStates.length]
        const uncached = new AggregateStore<Sum>({ store, initialState: () => ({ total: 0, ids: [] }), evolve, guessState })
        await uncached.handle('sum', addOne(ids[event]), { mayGuess: true, verifyAuthor: false })
        pastStates.push(await uncached.load('sum'))
      }
      const expectedIds = [...new Set(commands.map(({ event }) => ids[event]))]
      expect((await collect(store.readStream('sum'))).map(({ id }) => id)).toEqual(expectedIds)
      expect(pastStates.at(-1)).toEqual(expect.objectContaining({ state: { total: expectedIds.length, ids: expectedIds } }))
    })
    await fc.assert(property, { numRuns: casesOf(500) })
  })
})
