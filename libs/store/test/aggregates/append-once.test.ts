import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createDeduplicatingAppender, type EventStore, type EventToAppend, type RecordedEvent } from '../../src/index.js'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { startDouble, type Double } from '../../../../test/double/index.js'
import { createMemoryStore } from '../support/memory-store.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const createEvent = (n: number): EventToAppend => ({
  id: `0f2c6f0e-6a51-4c0b-9a44-${String(n).padStart(12, '0')}`,
  type: 'CallbackKept',
  data: { n },
  metadata: {},
})
const readEventIds = async (store: EventStore, stream: string): Promise<string[]> =>
  (await Array.fromAsync(store.readStream(stream))).map(({ id }) => id)

describe('appending events that may be duplicates', () => {
  let double: Double
  let store: EventStore
  beforeEach(async () => {
    double = await startDouble()
    store = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url }))
  })
  afterEach(async () => {
    await store.close()
    await double.close()
  })

  it('ignores a duplicate from another process after a server restart', async () => {
    await createDeduplicatingAppender(store)('kept-a', [createEvent(1)])
    await store.append('plain', [createEvent(1)], 'any')
    await createDeduplicatingAppender(store)('kept-a', [createEvent(2)])
    await double.stop()
    await double.start()
    await createDeduplicatingAppender(store)('kept-a', [createEvent(1)])
    await store.append('plain', [createEvent(1)], 'any')
    expect(await readEventIds(store, 'kept-a')).toEqual([createEvent(1).id, createEvent(2).id])
    // Without the deduplicating appender, the restarted server stores the duplicate.
    expect(await readEventIds(store, 'plain')).toHaveLength(2)
  })

  it('stores each event once when two processes append the same events concurrently', async () => {
    const appenders = [createDeduplicatingAppender(store), createDeduplicatingAppender(store)]
    await Promise.all(Array.from({ length: 30 }, (_, n) => appenders.map((appendOnce) => appendOnce('kept-b', [createEvent(n)]))).flat())
    const ids = await readEventIds(store, 'kept-b')
    expect(ids.toSorted()).toEqual(Array.from({ length: 30 }, (_, n) => createEvent(n).id))
  })

  it('drops duplicates from a large batch, and writes the rest in a small number of appends', async () => {
    const appendSizes: number[] = []
    const countingStore = {
      ...store,
      append: (...args: Parameters<EventStore['append']>) => (appendSizes.push(args[1].length), store.append(...args)),
    }
    const appendOnce = createDeduplicatingAppender(countingStore)
    await appendOnce('kept-e', [createEvent(0), createEvent(3)])
    const events = Array.from({ length: 300 }, (_, n) => createEvent(n))
    await appendOnce('kept-e', [...events, ...events.slice(0, 5)])
    const ids = await readEventIds(store, 'kept-e')
    expect([ids.length, new Set(ids).size]).toEqual([300, 300])
    expect(appendSizes).toEqual([2, 198, 100])
  })

  it('deduplicates events separately for each stream when the store has built-in deduplication', async () => {
    const memoryStore = createMemoryStore()
    const appendOnce = createDeduplicatingAppender(memoryStore)
    for (const n of [1, 2, 1]) {
      await appendOnce('kept-c', [createEvent(n)])
    }
    await appendOnce('kept-d', [createEvent(1)])
    expect(await readEventIds(memoryStore, 'kept-c')).toEqual([createEvent(1).id, createEvent(2).id])
    expect(await readEventIds(memoryStore, 'kept-d')).toEqual([createEvent(1).id])
  })
})

it.each([
  ['keeps a long tail that the search needs', () => false, 0],
  ['starts over with a short tail once the search limit has passed the long one', () => true, 1],
])('%s', async (_, isSearchLimit: (event: RecordedEvent) => boolean, readCount) => {
  const store = createMemoryStore({ alwaysDeduplicates: false })
  await store.append(
    'long',
    Array.from({ length: 10_001 }, (_event, n) => createEvent(n)),
    'any',
  )
  const appendOnce = createDeduplicatingAppender(store)
  await appendOnce('long', [createEvent(0)])
  const readStream = vi.spyOn(store, 'readStream')

  await appendOnce('long', [createEvent(20_000)], isSearchLimit)
  await appendOnce('long', [createEvent(20_000)], isSearchLimit)

  expect(readStream).toHaveBeenCalledTimes(readCount)
  expect(store.peekRevision('long')).toBe(10_001)
})
