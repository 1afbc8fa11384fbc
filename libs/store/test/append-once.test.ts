import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createDeduplicatingAppender, type EventStore, type EventToAppend } from '../src/index.js'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { startDouble, type Double } from '../../../test/double/index.js'
import { createMemoryStore } from './memory-store.js'

const event = (n: number): EventToAppend => ({
  id: `0f2c6f0e-6a51-4c0b-9a44-${String(n).padStart(12, '0')}`,
  type: 'CallbackKept',
  data: { n },
  metadata: {},
})
const idsIn = async (store: EventStore, stream: string): Promise<string[]> =>
  (await Array.fromAsync(store.readStream(stream))).map(({ id }) => id)

describe('appending events that may be duplicates', () => {
  let double: Double
  let store: EventStore
  beforeEach(async () => {
    double = await startDouble()
    store = await openEsdbStoreWithoutProjections({ connectionString: double.url })
  })
  afterEach(async () => {
    await store.close()
    await double.close()
  })

  it('ignores a duplicate from another process after a server restart', async () => {
    await createDeduplicatingAppender(store)('kept-a', [event(1)])
    await store.append('plain', [event(1)], 'any')
    await createDeduplicatingAppender(store)('kept-a', [event(2)])
    await double.stop()
    await double.start()
    await createDeduplicatingAppender(store)('kept-a', [event(1)])
    await store.append('plain', [event(1)], 'any')
    expect(await idsIn(store, 'kept-a')).toEqual([event(1).id, event(2).id])
    // Without createAppendOnce, the restarted server stores the duplicate.
    expect(await idsIn(store, 'plain')).toHaveLength(2)
  })

  it('stores each event once when two processes append the same events concurrently', async () => {
    const both = [createDeduplicatingAppender(store), createDeduplicatingAppender(store)]
    await Promise.all(Array.from({ length: 30 }, (_, n) => both.map((once) => once('kept-b', [event(n)]))).flat())
    const ids = await idsIn(store, 'kept-b')
    expect(ids.toSorted()).toEqual(Array.from({ length: 30 }, (_, n) => event(n).id))
  })

  it('drops duplicates from a large batch, and writes the rest in a small number of appends', async () => {
    const appends: number[] = []
    const counted = {
      ...store,
      append: (...args: Parameters<EventStore['append']>) => (appends.push(args[1].length), store.append(...args)),
    }
    const once = createDeduplicatingAppender(counted)
    await once('kept-e', [event(0), event(3)])
    const many = Array.from({ length: 300 }, (_, n) => event(n))
    await once('kept-e', [...many, ...many.slice(0, 5)])
    const ids = await idsIn(store, 'kept-e')
    expect([ids.length, new Set(ids).size]).toEqual([300, 300])
    expect(appends).toEqual([2, 198, 100])
  })

  it('deduplicates events separately for each stream when the store has built-in deduplication', async () => {
    const memory = createMemoryStore()
    const once = createDeduplicatingAppender(memory)
    for (const n of [1, 2, 1]) {
      await once('kept-c', [event(n)])
    }
    await once('kept-d', [event(1)])
    expect(await idsIn(memory, 'kept-c')).toEqual([event(1).id, event(2).id])
    expect(await idsIn(memory, 'kept-d')).toEqual([event(1).id])
  })
})
