import { randomUUID } from 'node:crypto'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createDeduplicatingAppender, StoreUnavailableError, type EventStore, type EventToAppend } from '../src/index.js'
import { createMemoryStore } from './memory-store.js'

const event = (id: string = randomUUID()): EventToAppend => ({ id, type: 'Happened', data: {}, metadata: {} })
const idsOf = async (store: EventStore) => (await Array.fromAsync(store.readStream('s'))).map(({ id }) => id)

const appendTo = (store: EventStore) => {
  const append = createDeduplicatingAppender(store, { repeats: false })
  return (one: EventToAppend) => append('s', [one])
}

/** Models EventStoreDB, which may write an event twice if it is appended again with `any`. */
const forgetful = (store: EventStore): EventStore => ({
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
  ['may not deduplicate', forgetful],
])('appending new event IDs to a store that %s', (_, of) => {
  it('stores each event once when several writers append concurrently', async () => {
    const store = of(createMemoryStore())
    const writers = [1, 2, 3].map(() => appendTo(store))
    const events = Array.from({ length: 200 }, () => event())
    await Promise.all(events.map((each, i) => writers[i % 3]!(each)))
    expect((await idsOf(store)).toSorted()).toEqual(events.map(({ id }) => id).toSorted())
  })

  it('rejects appends during an outage, and accepts them afterward', async () => {
    const memory = createMemoryStore()
    let away = false
    const store = of({
      ...memory,
      append: async (...args) => {
        if (away) {
          throw new StoreUnavailableError('away')
        }
        return memory.append(...args)
      },
    })
    const append = appendTo(store)
    const [first, second, third] = [event(), event(), event()]
    await append(first)
    away = true
    const results = await Promise.allSettled([append(second), append(event())])
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
    away = false
    await append(third)
    expect(await idsOf(store)).toEqual([first.id, third.id])
  })

  it('stores each event once, even if the responses to earlier appends were lost', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(fc.boolean(), { minLength: 1, maxLength: 12 }), async (losesAnswer) => {
        const memory = createMemoryStore()
        let loses = false
        const store = of({
          ...memory,
          append: async (...args) => {
            const result = await memory.append(...args)
            if (loses) {
              throw new StoreUnavailableError('the answer was lost')
            }
            return result
          },
        })
        const append = appendTo(store)
        const ids: string[] = []
        for (const lost of losesAnswer) {
          loses = lost
          const next = event()
          ids.push(next.id)
          expect(
            await append(next).then(
              () => true,
              () => false,
            ),
          ).toBe(!lost)
        }
        expect(await idsOf(memory)).toEqual(ids)
      }),
      { numRuns: 100 },
    )
  })
})
