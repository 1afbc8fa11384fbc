import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createDeduplicatingAppender, StoreUnavailableError, type EventStore, type EventToAppend } from '../../src/index.js'
import { createMemoryStore } from '../support/memory-store.js'

const createEvent = (id: string = randomUUID()): EventToAppend => ({ id, type: 'Happened', data: {}, metadata: {} })
const readEventIds = async (store: EventStore) => (await Array.fromAsync(store.readStream('s'))).map(({ id }) => id)

const createAppender = (store: EventStore) => {
  const append = createDeduplicatingAppender(store, { repeats: false })
  return (event: EventToAppend) => append('s', [event])
}

/** Models EventStoreDB, which may write an event twice if it is appended again with `any`. */
const withoutDeduplication = (store: EventStore): EventStore => ({
  ...store,
  alwaysDeduplicates: false,
  append: (stream, events, expected) => {
    if (expected === 'any') {
      throw new Error('appended without an expectation')
    }
    return store.append(stream, events, expected)
  },
})

describe.each([
  ['always deduplicates', (store: EventStore) => store],
  ['may not deduplicate', withoutDeduplication],
])('appending new event IDs to a store that %s', (_, wrapStore) => {
  it('stores each event once when several writers append concurrently', async () => {
    const store = wrapStore(createMemoryStore())
    const writers = [1, 2, 3].map(() => createAppender(store))
    const events = Array.from({ length: 200 }, () => createEvent())
    await Promise.all(events.map((event, i) => writers[i % 3]!(event)))
    expect((await readEventIds(store)).toSorted()).toEqual(events.map(({ id }) => id).toSorted())
  })

  it('rejects appends during an outage, and accepts them afterward', async () => {
    const memoryStore = createMemoryStore()
    let isUnavailable = false
    const store = wrapStore({
      ...memoryStore,
      append: async (...args) => {
        if (isUnavailable) {
          throw new StoreUnavailableError('away')
        }
        return memoryStore.append(...args)
      },
    })
    const append = createAppender(store)
    const [first, second, third] = [createEvent(), createEvent(), createEvent()]
    await append(first)
    isUnavailable = true
    const results = await Promise.allSettled([append(second), append(createEvent())])
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
    isUnavailable = false
    await append(third)
    expect(await readEventIds(store)).toEqual([first.id, third.id])
  })

  it('stores each event once, even if the responses to earlier appends were lost', async () => {
    await fc.assert(
      fc.property(fc.array(fc.boolean(), { minLength: 1, maxLength: 12 }), async (lostResponses) => {
        const memoryStore = createMemoryStore()
        let shouldLoseResponse = false
        const store = wrapStore({
          ...memoryStore,
          append: async (...args) => {
            const result = await memoryStore.append(...args)
            if (shouldLoseResponse) {
              throw new StoreUnavailableError('the answer was lost')
            }
            return result
          },
        })
        const append = createAppender(store)
        const ids: string[] = []
        for (const isLost of lostResponses) {
          shouldLoseResponse = isLost
          const event = createEvent()
          ids.push(event.id)
          expect(
            await append(event).then(
              () => true,
              () => false,
            ),
          ).toBe(!isLost)
        }
        expect(await readEventIds(memoryStore)).toEqual(ids)
      }),
      { numRuns: 100 },
    )
  })
})
